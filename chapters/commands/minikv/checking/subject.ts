/** Describes a program in the book's folder for the reports of its checks. */
import { findSite } from '../../terminal/site-address.ts'
import { MINE, OURS } from '../folder.ts'
import { DEBUGGING, type Subject } from './print.ts'

/** Returns the reader's program, or ours. */
export function subjectOf(root: string, isOurs: boolean): Subject {
  const site = findSite(root)
  return {
    folder: isOurs ? OURS : MINE,
    site,
    help: `${site.origin}${DEBUGGING}`,
    command: (step, flags) => `npm run minikv check ${step}${isOurs ? ' ours' : ''}${flags && ` -- ${flags}`}`,
  }
}
