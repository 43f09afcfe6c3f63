/** A last line of output that changes in place. It appears only in a terminal. */
import pc from 'picocolors'

const REDRAW_MS = 100
const ERASE = '\r\u001B[K'

/** Shows `text()` while `work` runs. `work` prints its lasting lines with the function that it gets. */
export async function withStatusLine<T>(
  text: () => string,
  work: (print: (line: string) => void) => Promise<T>,
): Promise<T> {
  const { stdout } = process
  if (!stdout.isTTY) return work((line) => console.log(line))
  const erase = () => stdout.write(ERASE)
  const timer = setInterval(() => stdout.write(ERASE + pc.dim(text().slice(0, (stdout.columns || 80) - 1))), REDRAW_MS)
  process.on('exit', erase)
  try {
    return await work((line) => console.log(ERASE + line))
  } finally {
    clearInterval(timer)
    process.off('exit', erase)
    erase()
  }
}
