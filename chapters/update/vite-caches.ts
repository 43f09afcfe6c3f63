/**
 * Up to 0.20.0, `npx vitest` in minikv's folder left its cache in a `node_modules` there. npm then takes that folder for
 * the project, and finds no `package.json`.
 */
import { lstatSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { MINE } from '../commands/minikv/folder.ts'

/** Vite's caches, and the file that the macOS Finder leaves in folders that it has shown. */
const DISPOSABLE = ['.vite', '.vite-temp', '.DS_Store']

/** Removes minikv's `node_modules`, unless it has anything else, such as a package that the reader has installed. */
export function removeViteCaches(root: string): void {
  const folder = join(root, MINE, 'node_modules')
  if (!lstatSync(folder, { throwIfNoEntry: false })?.isDirectory()) return
  if (readdirSync(folder).every((name) => DISPOSABLE.includes(name))) rmSync(folder, { recursive: true })
}
