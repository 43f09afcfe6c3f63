/** What the editor can compare the reader's file with. */

/** Another version of the file that the editor shows. */
export interface Comparison {
  /** Completes "only in …", such as `'ours'`. */
  readonly name: string
  readonly text: string
}
