/** Step 1a: a store at a prompt. */
import { sublists } from '#message-passing/simulation/explore'
import { type Check, inCheckpoints, simulated } from '#minikv-checks/harness/check'
import { type Command, utf8 } from '#minikv-checks/harness/reply'
import { commands, Expectations, Prompt } from '#minikv-checks/single/prompt.node'

const PIPED_COMMANDS = 1_100
const NOT_INTEGERS = [
  'tea',
  '1.5',
  '1e3',
  '+1',
  '007',
  '-0',
  '0x10',
  '12abc',
  '-',
  '9223372036854775808',
  '-9223372036854775809',
]
const INTEGERS = ['0', '-1', '-10', '9007199254740992', '-9223372036854775808', '9223372036854775806']
/** The UTF-8 of `à` and `Å` ends in a byte that is white space in Latin-1. */
const ODD_KEYS = ['__proto__', 'constructor', 'toString', 'Seat', 'seat', 'voilà', 'Åse', '座席🎭'].map(utf8)

/** Returns a check that types the commands at the prompt, and compares each reply with the model. */
export function typed(name: string, script: readonly Command[]): Check {
  return simulated({
    name,
    isExhaustive: true,
    plan: () => script,
    run: async (lab, list) => (await Prompt.start(lab, [])).expect(name, list, new Expectations()),
    smaller: (list) => Array.from(sublists(list.toReversed()), (fewer) => fewer.toReversed()), // prefers the first commands
  })
}

/** The input arrives in these pieces, and then ends. */
function piped(name: string, pieces: readonly string[], list: readonly Command[]): Check {
  return simulated({
    name,
    isExhaustive: true,
    run: async (lab) => {
      const prompt = await Prompt.start(lab, [])
      for (const piece of pieces) {
        lab.note(`the input is ${JSON.stringify(Buffer.from(piece.slice(0, 80), 'latin1').toString())}`)
        prompt.write(piece)
        if (pieces.length > 1) await lab.sleep(20)
      }
      lab.note('the input ends')
      prompt.write(null)
      await prompt.expectReplies(name, list, new Expectations())
      await prompt.end()
    },
  })
}

const many = Array.from(
  { length: PIPED_COMMANDS },
  (_, index) => ['INCR n', 'GET n', 'PING', 'GET n', 'NOPE'][index % 100] ?? 'GET n',
)
const accented = utf8('SET a é\nGET a\n')

/** The checks of step 1a. */
export const STORE_CHECKS: readonly Check[] = inCheckpoints(
  [
    typed('PING gets PONG, and an unknown command gets ERR', commands('PING', 'FLY away', 'ping')),
    piped(
      'each line is one command, wherever the input is split',
      [' PING\t\r\n\n \r\nPI', 'NG\nFLY\r', '\nPING'],
      commands('PING', 'PING', 'FLY', 'PING'),
    ),
  ],
  [
    typed(
      'GET returns the value of the last SET',
      commands('SET seat Ada', 'GET seat', 'GET row', 'SET seat Ben', 'GET seat', 'SET n 0', 'GET n', 'PING'),
    ),
    typed(
      'a command with too few or too many words gets ERR',
      commands('SET a 1', 'SET a', 'GET', 'GET a b', 'DEL', 'GET a'),
    ),
    typed(
      'any word can be a key',
      ODD_KEYS.flatMap((key) => commands(`GET ${key}`, `SET ${key} ${key}`, `GET ${key}`)),
    ),
    typed(
      'DEL removes a key, and says whether it existed',
      commands('SET a 0', 'SET b 2', 'DEL a', 'GET a', 'DEL a', 'GET b'),
    ),
    piped(
      'extra spaces, tabs, blank lines and CRLF are ignored',
      ['  SET \t a  1 \r\n\r\n \t\n\nGET\ta\r\n'],
      commands('SET a 1', 'GET a'),
    ),
  ],
  [
    typed('INCR counts from 0, up to the largest 64-bit integer', [
      ...commands('INCR n', 'INCR n', 'GET n', 'DEL n', 'INCR n'),
      ...INTEGERS.flatMap((value) => commands(`SET n ${value}`, 'INCR n', 'GET n')),
      ...commands('INCR n', 'GET n'),
    ]),
    typed(
      'INCR rejects a value that is not an integer, and leaves it',
      NOT_INTEGERS.flatMap((value) => commands(`SET n ${value}`, 'INCR n', 'GET n')),
    ),
    typed(
      'an invalid command gets ERR, and has no effect',
      commands(
        'SET a 1',
        'FLY a',
        'constructor a',
        '__proto__',
        'SET a',
        'SET',
        'GET',
        'DEL',
        'INCR',
        'GET a b',
        'INCR a b',
        'GET a',
      ),
    ),
    typed('any word can be a key or a value, and only command names ignore case', [
      ...ODD_KEYS.flatMap((key) => commands(`get ${key}`, `Del ${key}`, `incr ${key}`, `sEt ${key} ${key}`)),
      ...ODD_KEYS.map((key) => ['GET', key]),
      ['ping'],
    ]),
    piped(
      'a line may arrive in pieces, and the last needs no line break',
      [accented.slice(0, 2), accented.slice(2, 7), `${accented.slice(7)}INCR n\r`, '\nINCR n'],
      commands(utf8('SET a é'), 'GET a', 'INCR n', 'INCR n'),
    ),
    piped(
      'piped commands are all answered, in order, before the program exits',
      [`${many.join('\n')}\nINCR n\n`],
      commands(...many, 'INCR n'),
    ),
  ],
)
