/** What a comparison with our minikv takes for format, in the terminal and in the page. */
import { expect, test } from 'vitest'
import { stubOf } from '../../chapters/commands/minikv/core/stub.ts'
import { inFormatOf } from '../../chapters/commands/minikv/versions/reformat.ts'

test.each([
  ['four spaces', '    a()', '  a()'],
  ['tabs', '\t\ta()', '    a()'],
  ['the indentation of a doc comment', '\t/**\n\t * a\n\t */', '  /**\n   * a\n   */'],
  ['quotes', 'a("b")', "a('b')"],
  ['the escape of a quote', `a("it's")`, String.raw`a('it\'s')`],
  ['quotes in a substitution', `a(\`\${b.join(" ")}\`);`, `a(\`\${b.join(' ')}\`)`],
  ['a semicolon before a comment', "a(); // it's b", "a() // it's b"],
  ['a semicolon after a URL', 'a("http://b");', "a('http://b')"],
  ['quotes after a regular expression that has one', `a(/'/, "b");`, "a(/'/, 'b')"],
  ['a leading semicolon', '[a] = b;', ';[a] = b'],
  ['a trailing comma', 'a(\n  b // c\n)', 'a(\n  b, // c\n)'],
  ["a stub's header", `${stubOf('a.ts', '')}a()`, 'a()'],
])('a comparison ignores %s', (_, mine, ours) => {
  expect(inFormatOf(`${mine}\n`, `${ours}\n`)).toBe(`${mine}\n`)
})

test.each([
  ['a quote in a string', String.raw`a('\'b\'')`, `a('"b"')`],
  ['where a string ends', `a("b', 'c")`, "a('b', 'c')"],
  ['a semicolon in a string', "a('b; // c')", "a('b // c')"],
  ['a comma in a string', "a('(b,)')", "a('(b)')"],
  ['a quote in a regular expression', 'a(/"b"/)', "a(/'b'/)"],
  ['a quote in a template', 'a(`"b"`)', "a(`'b'`)"],
  ['the indentation in a template', 'a(`\n    b\n`)', 'a(`\n  b\n`)'],
  ['a quote in a comment', '// "a"', "// 'a'"],
  ['a semicolon in a comment', '/* a;\n*/', '/* a\n*/'],
  ['a string that is not closed', "a('b;", "a('b'"],
  ['a bracket', '(a + b) * c', 'a + b * c'],
  ['a comma between two items', '[\na\n-b\n]', '[\na,\n-b\n]'],
])('a comparison shows %s', (_, mine, ours) => {
  expect(inFormatOf(`${mine}\n`, `${ours}\n`)).toBe(`${ours}\n`)
})

test("a line of ours gets the reader's indentation", () => {
  expect(inFormatOf('if (a) {\n\tb();\n}\n', 'if (a) {\n  b()\n  c()\n}\n')).toBe('if (a) {\n\tb();\n\tc()\n}\n')
})

test.each([
  ['a run of spaces', `a =${' '.repeat(200_000)}1`],
  ['a run of spaces in a comment', `// a${' '.repeat(200_000)}b`],
  ['an unclosed string', `a = "${'\\"'.repeat(100_000)}`],
  ['an unclosed template', `a = \`${'\\`'.repeat(100_000)}`],
])('%s takes linear time', (_, line) => {
  const before = process.threadCpuUsage()
  expect(inFormatOf(`${line}\n`, 'a()\n')).toBe('a()\n')
  expect(process.threadCpuUsage(before).user / 1_000, 'milliseconds of CPU time').toBeLessThan(1_000)
})

test('a file may lack its last line break', () => {
  expect(inFormatOf('a();', 'a()\n')).toBe('a();')
})
