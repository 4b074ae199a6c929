import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT } from '../../../src/app/exit-code.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'text-'));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const FORMATS = {
  edn: (type: string, f: string, value: string) => `{:process 0, :type :${type}, :f :${f}, :value ${value}}`,
  json: (type: string, f: string, value: string) => `{"process":0, "type":"${type}", "f":"${f}", "value":${value}}`,
  txt: (type: string, f: string, value: string) => `0\t:${type}\t:${f}\t${value}`,
};

/** Returns a log in which a client writes one value and then reads another. */
function logOf(written: string, read: string, format: keyof typeof FORMATS = 'edn'): string {
  const line = FORMATS[format];
  const writes = ['invoke', 'ok'].map((type) => line(type, 'write', written));
  return [...writes, line('invoke', 'read', format === 'json' ? 'null' : 'nil'), line('ok', 'read', read), ''].join(
    '\n',
  );
}

const check = (log: string | Buffer, format = 'edn') =>
  runCli(['check', save(`log.${format}`, log), '--model', 'register']);

describe.each(['edn', 'json', 'txt'] as const)('a log in the format %s', (format) => {
  test.each([
    ['00a0', ' '],
    ['3000', ' '],
    ['200b', ''],
    ['00ad', ''],
    ['feff', ''],
  ])('keeps U+%s in a value', async (code, lookalike) => {
    const written = `"a${String.fromCharCode(Number.parseInt(code, 16))}b"`;
    expect((await check(logOf(written, `"a${lookalike}b"`, format), format)).code).toBe(EXIT.notAsExpected);
    expect((await check(logOf(written, `"a\\u${code}b"`, format), format)).code).toBe(EXIT.asExpected);
  });

  test.each<[string, (text: string) => string | Buffer]>([
    ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
    ['CR', (text) => text.replaceAll('\n', '\r')],
    ['a byte order mark', (text) => `\ufeff${text}`],
    ['UTF-16', (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ])('gets the same verdicts with %s', async (_, encode) => {
    expect((await check(encode(logOf('"é"', '"é"', format)), format)).code).toBe(EXIT.asExpected);
    expect((await check(encode(logOf('"é"', '"è"', format)), format)).code).toBe(EXIT.notAsExpected);
  });

  test('is refused in Latin-1, in which two values would merge', async () => {
    const { code, err } = await check(Buffer.from(logOf('"é"', '"è"', format), 'latin1'), format);
    expect([code, err]).toEqual([EXIT.badInput, expect.stringContaining(':1: the text is not valid UTF-8')]);
  });
});

test.each([
  ['a color', '"\u001b[31ma"', '"a"'],
  ['a carriage return', '"a\r\nb"', '"a\nb"'],
  ['a code block', '"a\n```\nb\n```\n"', '"a\n```\nc\n```\n"'],
])('keeps %s in an EDN string', async (_, written, read) => {
  expect((await check(logOf(written, read))).code).toBe(EXIT.notAsExpected);
  expect((await check(logOf(written, written))).code).toBe(EXIT.asExpected);
});

test('a violation shows the no-break space by which two values differ', async () => {
  expect((await check(logOf('"10\u00a0EUR"', '"10 EUR"'))).out).toContain('10\\u00a0EUR');
});

test.each([
  ['key', logOf('7', '7').replace(/ (:value 7}\n)$/, '\u00a0$1')],
  ['value', logOf('7', '\u00a07')],
])('a no-break space before a %s is an error, and not part of a symbol', async (_, log) => {
  const { code, err } = await check(log);
  expect([code, err]).toEqual([EXIT.badInput, expect.stringMatching(/:4:\d+: found a no-break space/)]);
});

const SCENARIO = 'system: bank\nworkload: {operations: 30}\n';
const run = (text: string | Buffer) => runCli(['run', save('scenario.yaml', text), '--sim', '--out', folder]);

test('a code block in a description is part of the scenario', async () => {
  const { code } = await run(`description: |\n  Run it with:\n  \`\`\`sh\n  touchstone run\n  \`\`\`\n${SCENARIO}`);
  expect(code).toBe(EXIT.asExpected);
});

test('a quoted key keeps its no-break space', async () => {
  const { err } = await run(`${SCENARIO}config: {"a\u00a0b": 1}\n`);
  expect(err).toContain('"a\\u00a0b"');
});

test.each([
  ['found a Markdown code fence', `\`\`\`yaml\n${SCENARIO}\`\`\`\n`],
  ['found a no-break space', SCENARIO.replace(' ', '\u00a0')],
  ['UTF-16 with a byte order mark', Buffer.from(SCENARIO, 'utf16le')],
])('a damaged scenario is refused with "%s"', async (message, text) => {
  const { code, err } = await run(text);
  expect([code, err]).toEqual([EXIT.badInput, expect.stringContaining(message)]);
});
