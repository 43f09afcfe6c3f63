/**
 * Runs the engine's commands through their corrections. Like Redis, it checks only a command's name and number of arguments
 * when the command arrives. The engine also checks the values then, so one bad value would discard a whole transaction.
 */
import {
  type CommandDefinition,
  CommandExecutor,
  type CommandPlan,
  createRedisCommandRegistry,
  createTransactionPolicy,
  defineCommand,
  parseCommandArgs,
  RedisCommandError,
  RedisResult,
  RedisValue,
  t,
  UnknownRedisCommandError,
  WrongNumberOfArgumentsError,
} from 'js-redis-server/core'
import { ARITIES } from '#sim/redis/arities'
import { COMMAND_CORRECTIONS } from '#sim/redis/commands.node'
import { type Call, type Context, encodeWord } from '#sim/redis/correction.node'
import { NUMBER_REWRITES } from '#sim/redis/numbers'
import { STREAM_CORRECTIONS } from '#sim/redis/streams.node'

/** Hooks that run before and after each command. */
export type ExecutionPolicy = ReturnType<typeof createTransactionPolicy>

const CORRECTIONS = new Map(Object.entries({ ...COMMAND_CORRECTIONS, ...STREAM_CORRECTIONS }))
/** The engine forbids these in scripts, as Redis does not. */
const RANDOM_COMMANDS = ['spop', 'srandmember', 'hrandfield']
const RIGHT_LEFT = ['RIGHT', 'LEFT'].map(encodeWord)

const ADDED = [
  defineCommand({
    name: 'echo',
    schema: t.bulk(),
    flags: ['fast'],
    keys: () => [],
    execute: (text) => RedisResult.create(RedisValue.bulkString(text)),
  }),
  defineCommand({
    name: 'brpoplpush',
    schema: t.object({ from: t.key(), to: t.key(), timeout: t.bulk() }),
    flags: ['write', 'noscript'],
    keys: ({ from, to }) => [from, to],
    execute: ({ from, to, timeout }, context) => {
      const { definition, args } = context.executor.plan('blmove', [from, to, ...RIGHT_LEFT, timeout])
      return definition.execute(args, context)
    },
  }),
]

/** The engine has this policy too, but doesn't export it. */
const SUBSCRIBED_MODE: ExecutionPolicy = {
  name: 'subscribed mode',
  beforeExecute: ({ definition, flags }, { session }) => {
    if (!session.usesSubscribedReplyMode || flags.includes('subscribed')) return undefined
    const allowed = '(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET'
    return RedisResult.error(`Can't execute '${definition.name}': only ${allowed} are allowed in this context`, 'ERR')
  },
}

/** Plans and runs the commands of all sessions of one store. */
export class Executor extends CommandExecutor {
  /** `policies` apply to each command, including those of scripts. */
  constructor(policies: readonly ExecutionPolicy[]) {
    const registry = createRedisCommandRegistry(ADDED)
    super({ registry, policies: [SUBSCRIBED_MODE, ...policies, createTransactionPolicy()] })
  }

  override plan(rawCommand: Buffer | string, rawArgs: readonly Buffer[]): CommandPlan {
    const command = this.#find(rawCommand, rawArgs)
    const { name } = command
    checkArity(command, rawArgs)
    const execute = (_: unknown, context: Context) => {
      if (!CORRECTIONS.has(name) && !NUMBER_REWRITES.has(name)) return this.#run(command, rawArgs, context)
      const call = this.#call(command, rawArgs, context)
      return CORRECTIONS.get(name)?.(call) ?? call.run()
    }
    const flags = RANDOM_COMMANDS.includes(name) ? command.flags.filter((flag) => flag !== 'noscript') : command.flags
    // Only the engine's cluster mode reads `keys`.
    return {
      definition: { ...command, execute },
      args: {},
      keys: [],
      flags,
      rawCommand: Buffer.from(rawCommand),
      rawArgs,
    }
  }

  #find(name: Buffer | string, args: readonly Buffer[]): CommandDefinition {
    const command = this.getCommandDefinition(String(name).toLowerCase())
    if (command === undefined) throw new UnknownRedisCommandError(name, args)
    return command
  }

  #call(command: CommandDefinition, args: readonly Buffer[], context: Context): Call {
    const { name, schema, execute } = command
    const sent = args.map((word) => word.toString('latin1'))
    const words = NUMBER_REWRITES.get(name)?.(sent) ?? sent
    return {
      name,
      words,
      context,
      run: (changed = words, other = name) => this.#run(this.#find(other, []), changed.map(encodeWord), context),
      parse: () => ({ args: parseCommandArgs(schema, words.map(encodeWord), name, this.profile), execute }),
    }
  }

  #run(
    { name, schema, execute }: CommandDefinition,
    args: readonly Buffer[],
    context: Context,
  ): ReturnType<Call['run']> {
    return execute(parseCommandArgs(schema, args, name, this.profile), context)
  }
}

function checkArity({ name, introspection }: CommandDefinition, args: readonly Buffer[]): void {
  const known = name === 'xgroup' && args.length > 0 ? `${name}|${String(args[0]).toLowerCase()}` : name
  if (known !== name && !ARITIES.has(known))
    throw new RedisCommandError(`unknown subcommand '${args[0]}'. Try XGROUP HELP.`)
  const [arity = -1, count] = [ARITIES.get(known) ?? introspection?.arity, args.length + 1]
  if (arity > 0 ? count !== arity : count < -arity) throw new WrongNumberOfArgumentsError(known)
}
