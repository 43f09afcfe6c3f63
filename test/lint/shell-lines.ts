/** Checks that a reader can paste a page's commands into bash, and into an interactive zsh, which is a Mac's shell. */
import { fencesOf, proseLines } from './markdown.ts'
import type { Rule, Violation } from './rule.ts'
import type { Line, Tree } from './tree.ts'

interface Hazard {
  /** Matches a line whose quoted text has been masked. */
  readonly pattern: RegExp
  readonly problem: string
  readonly instead: string
}

const SHELL_LANGUAGE = /^(?:sh|bash|zsh|shell|shellscript|shellsession|console)\b/
const COMMAND_SPAN = /`((?:npm|npx|node|quorum|git|curl|redis-cli|redis-benchmark|etcdctl) [^`]+)`/g

/** A comment, an escaped character, or a string in single or double quotes. */
const LITERAL = /(?<=^|\s)#.*|\\.|'[^']*'|"(?:\\[\s\S]|[^"\\])*"/g

/** Programs that macOS lacks, and flags that its BSD tools and its LibreSSL lack or read differently. */
const LINUX_ONLY = [
  /(?:timeout|watch|ss|nproc|tac|sha256sum)\b/,
  /(?:cp|mv|rm|ls|mkdir|head|tail|wc|du|sed)\b[^|;&]* --\w/,
  /(?:cp|mv)\b[^|;&]* -[Tt]\b/,
  /sed\b[^|;&]* -i /,
  /(?:date -d|stat -c|grep -\w*P|du -\w*b|top -[bp]|head -n -|base64 -w)/,
  /nc\b[^|;&]* -[Nq]\b/,
  /openssl x509\b[^|;&]* -ext\b/,
]

const QUOTE_IT = 'put the argument in single quotes'
const REMARK = 'put the remark into the text, or into a table'

const HAZARDS: readonly Hazard[] = [
  { pattern: /(?:^|\s)#/, problem: 'an interactive zsh passes a comment on as arguments', instead: REMARK },
  { pattern: /^\s*[$%>] /, problem: 'the shell takes a prompt for a command', instead: 'leave the prompt out' },
  { pattern: /\S {2,}[^\s\\]/, problem: 'a remark beside a command becomes its arguments', instead: REMARK },
  { pattern: /['"]/, problem: 'a quotation mark is not closed', instead: 'put an apostrophe in double quotes' },
  {
    pattern: /<[\w-][\w -]*(?<! )>/,
    problem: 'the shell takes a placeholder in angle brackets for a redirection',
    instead: 'give a real value, or a word in capitals',
  },
  {
    pattern: /(?<!\$)\?|\[\S|^(?!\s*(?:cp|mv|rm|ls|scp) ).*\*/,
    problem: 'zsh takes ?, * and [ for a file pattern, and fails if no file matches',
    instead: QUOTE_IT,
  },
  { pattern: /![^\s=]/, problem: '! starts a history expansion, even in double quotes', instead: QUOTE_IT },
  { pattern: /\s=\S/, problem: 'zsh replaces =word with the path of a program', instead: QUOTE_IT },
  {
    pattern: /(?<![$<])\(|\{\S*,\S*\}|\w&\w/,
    problem: 'the shell takes (, & and {a,b} for its own syntax',
    instead: QUOTE_IT,
  },
  {
    pattern: /\$\{?\w/,
    problem: 'bash splits an unquoted variable into words, and zsh does not',
    instead: 'put the variable in double quotes, or write its value out',
  },
  {
    pattern: new RegExp(`(?:^|[|;&])\\s*(?:${LINUX_ONLY.map(({ source }) => source).join('|')})`),
    problem: 'macOS lacks this program or flag',
    instead: 'use a form that both Linux and macOS have',
  },
]

const INLINE_PROGRAM: Hazard = {
  pattern: /\b(?:node|tsx)(?: -\S+(?: [^\s-]\S*)?)* (?:-e|-p|-pe|--eval|--print)\b/,
  problem: 'each shell quotes a program on the command line differently',
  instead: 'put the program into a file, and quote that file on the page',
}

function fenced(...lines: readonly string[]): Readonly<Record<string, string>> {
  return { 'docs/a.md': ['```sh', ...lines, '```'].join('\n') }
}

export const commandsCanBePasted: Rule = {
  name: 'every command on a page or in a guide runs as pasted into zsh or bash',
  check: (tree) => tree.matching(/\.md(?:\.txt)?$/).flatMap((file) => violationsIn(tree, file)),
  bad: [
    ...[
      'npm start    # serves the book',
      "# Raft's demo",
      '$ npm start',
      'npm start    serves the book',
      "redis-cli set name O'Brien",
      'npm run check <exercise>',
      'curl http://127.0.0.1:8380/keys?prefix=a',
      'redis-cli keys *',
      'npm run minikv next [STEP]',
      'redis-cli set greeting "hello!world"',
      'redis-cli set sign =x',
      'redis-cli set a f(x)',
      'redis-cli set a {"b":1,"c":2}',
      'curl -d a=1&b=2 http://127.0.0.1:8380',
      'node main.js $FLAGS',
      'sed -i s/a/b/ file',
      'echo a | nc -N 127.0.0.1 7070',
      'node -e "console.log(1)"',
      'node --import tsx -p 1',
      'npx tsx -e "console.log(1)"',
    ].map((line) => ({ files: fenced(line), at: 'docs/a.md:2' })),
    { files: fenced("echo 'a", "b'", 'ls # c'), at: 'docs/a.md:4' },
    { files: { 'chapters/a/README.md': '- Run:\n  ```bash\n  ls # a\n  ```' }, at: 'chapters/a/README.md:3' },
    { files: { 'README.md': '\nRun `redis-cli keys *`.' }, at: 'README.md:2' },
  ],
  good: [
    fenced(
      'redis-cli xadd \'orders{2}\' \'*\' event \'{"a":1,"b":"# (it)!"}\'',
      'id=$(curl "http://127.0.0.1:8380/keys?a=1&b=2" | tr -dc 0-9) && echo "$id" "it\'s" \\* > id.txt',
      'node main.js --peers a=127.0.0.1:6501,b=127.0.0.1:6502 \\',
      '  -p 6401 </dev/null',
      'cp -a lost/*authority blue/',
      'ssh 10.0.0.1 sudo mv -T quorum /opt/quorum',
    ),
    { 'docs/a.md': '```text\n$ npm start   # a transcript\n```\n```ts\nconst a = b[0]!.c\n```\n`a[0]`, `npm start`' },
  ],
}

function violationsIn(tree: Tree, file: string): readonly Violation[] {
  const markdown = tree.text(file)
  const inFences = fencesOf(markdown)
    .filter(({ info }) => SHELL_LANGUAGE.test(info))
    .flatMap(({ lines }) => findHazards(file, lines, [INLINE_PROGRAM, ...HAZARDS]))
  const inSentences = proseLines(markdown).flatMap(({ number, text }) =>
    [...text.matchAll(COMMAND_SPAN)].flatMap(([, span = '']) => findHazards(file, [{ number, text: span }], HAZARDS)),
  )
  return [...inFences, ...inSentences]
}

/** Reports the first hazard of each line. A quoted string may span several lines. */
function findHazards(file: string, lines: readonly Line[], hazards: readonly Hazard[]): readonly Violation[] {
  const script = lines.map(({ text }) => text).join('\n')
  const masked = script.replaceAll(LITERAL, mask).split('\n')
  return lines.flatMap(({ number, text }, index) => {
    const hazard = hazards.find(({ pattern }) => pattern.test(masked[index] ?? ''))
    if (hazard === undefined) return []
    return [{ file, line: number, problem: `${hazard.problem}: ${text.trim()}`, instead: hazard.instead }]
  })
}

/** Replaces the characters that the shell doesn't interpret. It still interprets `!` in double quotes. */
function mask(literal: string): string {
  if (literal.startsWith('#')) return '#'
  return literal.replaceAll(literal.startsWith('"') ? /[^\n!]|!(?= )/g : /[^\n]/g, '_')
}
