/**
 * Compiles `using` and `await using` for browsers that lack them. The enclosing block releases its resources on exit,
 * and every statement stays on its line.
 *
 *     { using lease = take(); use(lease) }
 *     { const $held = $hold(); try { const lease = $held.add(take()); use(lease) }
 *       catch (error) { $held.fail(error) } finally { $held.release() } }
 *
 * `$hold` is a global of the workers, defined in `globals.ts`.
 */

interface Node {
  readonly type: string
  readonly start: number
  readonly end: number
}

interface Declaration extends Node {
  readonly kind: string
  readonly declarations: readonly (Node & { readonly init: Node })[]
}

interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

/** Whether the JavaScript may have a `using` declaration, and so is worth parsing. */
export function hasUsing(code: string): boolean {
  return /\busing\s+[^\s=]+\s*=/.test(code)
}

/** Returns the JavaScript `code` with its `using` declarations compiled. `program` is its syntax tree. */
export function rewriteUsing(code: string, program: object): string {
  const edits = nodesOf(program).flatMap(editsOf)
  let lowered = code
  for (const { start, end, text } of edits.toSorted((left, right) => right.start - left.start)) {
    lowered = lowered.slice(0, start) + text + lowered.slice(end)
  }
  return lowered
}

/** Returns the edits for a block that contains `using` declarations. */
function editsOf(block: Node): readonly Edit[] {
  const body: unknown = block.type === 'BlockStatement' ? Reflect.get(block, 'body') : undefined
  const held: readonly Declaration[] = Array.isArray(body) ? body.filter(isUsing) : []
  if (held.length === 0) return []
  const waits = held.some(({ kind }) => kind === 'await using')
  const release = waits ? 'await $held.releaseAndWait()' : '$held.release()'
  return [
    insert(block.start + 1, ' const $held = $hold(); try {'),
    ...held.flatMap(({ start, declarations }) => [
      { start, end: declarations[0]?.start ?? start, text: 'const ' },
      ...declarations.flatMap(({ init }) => [insert(init.start, '$held.add('), insert(init.end, ')')]),
    ]),
    insert(block.end - 1, `} catch (error) { $held.fail(error) } finally { ${release} } `),
  ]
}

function insert(at: number, text: string): Edit {
  return { start: at, end: at, text }
}

function isUsing(statement: Declaration): boolean {
  return statement.type === 'VariableDeclaration' && statement.kind.endsWith('using')
}

/** Returns the node and all its descendants. */
function nodesOf(node: object): readonly Node[] {
  const below = Object.values(node).flatMap((value: unknown) =>
    typeof value === 'object' && value !== null ? nodesOf(value) : [],
  )
  return 'type' in node && 'start' in node ? [node as Node, ...below] : below // every node with a `start` also has an `end`
}
