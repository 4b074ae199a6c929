import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';

let folder: string;
let page: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'touchstone-report-'));
  page = join(folder, 'page.html');
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** A log in which 1 and 2 are written, and then `value` is read. */
function registerLog(value: number, hasTimes = false): string {
  return [':write, :value 1', ':write, :value 2', `:read, :value ${value}`]
    .flatMap((operation) => [':invoke', ':ok'].map((type) => `:process 0, :type ${type}, :f ${operation}`))
    .map((fields, n) => `{${fields}${hasTimes ? `, :time ${(n + 1) * 1e6}` : ''}}\n`)
    .join('');
}

const WRITE_SKEW_LOG = `{:process 0, :type :ok, :f :txn, :value [[:r 1 []] [:append 2 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r 2 []] [:append 1 1]]}
`;

const pageText = () => readFileSync(page, 'utf8').replace(/<(script|style)\b.*?<\/\1>/gs, '');

test('has every flag of check', async () => {
  const flagsOf = async (command: string) => (await runCli([command, '--help'])).out.match(/(?<=^ {2})--[\w-]+/gm)!;
  const checkFlags = await flagsOf('check');
  expect(checkFlags).toContain('--budget');
  expect(await flagsOf('report')).toEqual(expect.arrayContaining(checkFlags));
});

test.each(['-o', '--output', '--html'])('%s names the page', async (flag) => {
  expect(await runCli(['report', write('a.edn', registerLog(1)), flag, page])).toMatchObject({
    code: 0,
    out: `${page}\n`,
  });
  expect(pageText()).toContain('p0 reads 1, but the register was 2');
});

test('also writes JSON, tables and a certificate, but no GitHub annotations', async () => {
  const csv = join(folder, 'a.csv');
  const proof = join(folder, 'proof.json');
  const log = write('a.edn', WRITE_SKEW_LOG);
  const args = ['report', log, '-o', page, '--json', '--csv', csv, '--certificate', proof];
  const { code, out, err } = await runCli(args, { env: { GITHUB_ACTIONS: 'true' } });
  expect([code, existsSync(proof)]).toEqual([0, true]);
  expect(JSON.stringify(JSON.parse(out))).toContain('"verdict":"fail"');
  expect(readFileSync(csv, 'utf8')).toContain('serializability/write-skew');
  expect(err).not.toContain('::error');
});

test('with --input, reads --output and does not overwrite it', async () => {
  const text = '✓ 5→6: 4\nPrintBalance(5)\nn1 : 6, n2 : 10, n3 : 6\n';
  const input = write('input.csv', '1,"(5, 6, 4)"\n,PrintBalance(5)\n');
  const output = write('out.txt', text);
  const { code, out } = await runCli(['report', '--system', 'paxos-bank', '--input', input, '--output', output]);
  page = `${output}.html`;
  expect([code, out, readFileSync(output, 'utf8')]).toEqual([0, `${page}\n`, text]);
  expect(pageText()).toContain('appears to miss a transfer');
  expect(pageText()).not.toMatch(/seed|\d ms/);
});

test('writes an overview of a folder, with a row for an unreadable log', async () => {
  for (const [name, text] of Object.entries({ a: registerLog(1), b: registerLog(2), c: '{:process' }))
    write(`store/${name}/history.edn`, text);
  expect(await runCli(['report', join(folder, 'store'), '-o', page])).toMatchObject({ code: 2, out: `${page}\n` });
  for (const part of ['1 of 3 passed', 'UNREADABLE', 'page.html-pages/run-1.html']) expect(pageText()).toContain(part);
  expect(pageText()).not.toContain('seed');
});

test.each([false, true])('shows no seed for an imported log, and times only if it has them (%s)', async (hasTimes) => {
  const log = write('a.edn', registerLog(1, hasTimes));
  const checked = await runCli(['check', log, '--html', page]);
  for (const text of [checked.out, pageText()])
    expect([/seed/.test(text), /\d ms/.test(text)]).toEqual([false, hasTimes]);
  expect((await runCli(['show', log])).out).not.toContain('seed');
});

test('marks what differs between two histories', async () => {
  await runCli(['report', write('a.edn', registerLog(1)), write('b.edn', registerLog(2)), '-o', page]);
  expect(pageText().match(/<mark>.*?<\/mark>/g)).toEqual(['<mark>1</mark>', '<mark>2</mark>']);
});

test.each([
  [[], 'report needs a history'],
  [['a', '-o', 'x.html', '--html', 'y.html'], 'report writes one HTML file'],
  [['a', 'b', 'c', '--violation', '1'], '--violation requires exactly one history'],
  [['a', '--budget', 'soon'], '--budget must be a duration'],
])('rejects %j', async (args, message) => {
  expect(await runCli(['report', ...args])).toMatchObject({ code: 2, err: expect.stringContaining(message) });
});
