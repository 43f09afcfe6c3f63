/** Executes the commands that a client has sent without waiting for replies. */
import type { Command } from './command.ts'
import type { Reply } from './reply.ts'

/** Returns one reply for each item. An item without a `name` is its own reply. */
export async function executePipeline(
  items: (Command | Reply)[],
  execute: (commands: Command[]) => Promise<Reply[]>,
): Promise<Reply[]> {
  const commands = items.filter((item) => 'name' in item)
  const replies = commands.length > 0 ? await execute(commands) : []
  let next = 0
  // Each command has a reply, which takes its place.
  return items.map((item) => ('name' in item ? (replies[next++] as Reply) : item))
}
