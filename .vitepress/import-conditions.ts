/** Vite's options for resolving the names of the `imports` table, in the browser and in server-side rendering. */
import { defaultClientConditions, defaultServerConditions, type UserConfig } from 'vite'
import { BOOK_CONDITION } from '../chapters/commands/contents/imports-table.ts'

export const importConditions = {
  resolve: { conditions: [BOOK_CONDITION, ...defaultClientConditions] },
  ssr: { resolve: { conditions: [BOOK_CONDITION, ...defaultServerConditions] } },
} satisfies UserConfig
