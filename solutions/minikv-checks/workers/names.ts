/** Selects checks by a part of their name, as `-t` does. */

/** With this length, the command that reruns a check fits on a line. */
const FILTER_LENGTH_MAX = 24
/** Words that mean the same inside double quotes in every shell, and don't look like a flag. */
const PLAIN_WORDS = /^\w[\w ,.:'-]*$/

/** Whether a check's name contains the text, ignoring case. */
export function hasPart(name: string, text: string): boolean {
  return name.toLowerCase().includes(text.toLowerCase())
}

/** Returns the names that `text` selects: the one that equals it, or else all that contain it. */
export function selectNames(names: readonly string[], text: string): readonly string[] {
  const equal = names.filter((name) => name.toLowerCase() === text.toLowerCase())
  return equal.length > 0 ? equal : names.filter((name) => hasPart(name, text))
}

/** Returns a few words of `name` that select only that one of `names`. It prefers the first that are short enough. */
export function filterFor(name: string, names: readonly string[]): string {
  const words = name.split(' ')
  const others = names.filter((other) => other !== name)
  const parts = words
    .flatMap((_, start) => words.slice(start).map((_, cut) => words.slice(start, words.length - cut).join(' ')))
    .filter((part) => PLAIN_WORDS.test(part) && !others.some((other) => hasPart(other, part)))
  const [shortest = name] = parts.toSorted((one, other) => one.length - other.length)
  return parts.find((part) => part.length <= FILTER_LENGTH_MAX) ?? shortest
}
