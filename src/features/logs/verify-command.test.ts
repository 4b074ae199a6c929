import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';

/** Tests `touchstone verify` on the certificates that `touchstone check --certificate` writes for Jepsen logs. */
const folder = mkdtempSync(join(tmpdir(), 'verify-'));
afterAll(() => rmSync(folder, { recursive: true }));

const line = (type: string, process: number, value: string) =>
  `{:type :${type}, :f :txn, :value [${value}], :process ${process}}\n`;
const committed = (process: number, value: string) => line('invoke', process, value) + line('ok', process, value);

const HISTORY = writeFile(
  'history.edn',
  committed(0, '[:append :x 1]') +
    committed(1, '[:r :x [1]]') +
    committed(0, '[:append :x 2]') +
    committed(1, '[:r :x [1 2]]'),
);
/** The same history with a stale last read. */
const STALE = writeFile('stale.edn', readFileSync(HISTORY, 'utf8').replaceAll('[1 2]', '[1]'));
const SKEWED = writeFile(
  'skewed.edn',
  line('invoke', 0, '[:r :x nil] [:append :y 1]') +
    line('invoke', 1, '[:r :y nil] [:append :x 1]') +
    line('ok', 0, '[:r :x []] [:append :y 1]') +
    line('ok', 1, '[:r :y []] [:append :x 1]') +
    committed(0, '[:r :x [1]] [:r :y [1]]'),
);

function writeFile(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

async function certificateOf(history: string, level: string): Promise<string> {
  const path = join(folder, `${level}.json`);
  await runCli(['check', history, '--level', level, '--certificate', path]);
  return path;
}

test('accepts the certificate of a pass', async () => {
  const proof = await certificateOf(HISTORY, 'strict-serializable');
  const { code, out, err } = await runCli(['verify', proof, HISTORY]);
  expect({ code, out, err }).toEqual({
    code: 0,
    out: `VALID  the order certificate proves that strict-serializable holds (4 transactions in ${HISTORY}).\n`,
    err: '',
  });
});

test('accepts the certificate of a violation', async () => {
  const { code, out } = await runCli(['verify', await certificateOf(SKEWED, 'serializable'), SKEWED]);
  expect([code, out]).toEqual([
    0,
    `VALID  the cycle certificate proves that serializable is violated (3 transactions in ${SKEWED}).\n`,
  ]);
});

interface Document {
  verdict: string;
  certificate: { kind?: string; transactions?: unknown };
}

/** Writes a certificate, modifies it and returns the modified file's path. */
async function tamperedCertificate(
  history: string,
  level: string,
  change: (document: Document) => void,
): Promise<string> {
  const document = JSON.parse(readFileSync(await certificateOf(history, level), 'utf8'));
  change(document);
  return writeFile('changed.json', JSON.stringify(document));
}

test('exits with 1 for a tampered certificate', async () => {
  const proof = await tamperedCertificate(HISTORY, 'strict-serializable', ({ certificate }) =>
    (certificate.transactions as number[]).reverse(),
  );
  const { code, out } = await runCli(['verify', proof, HISTORY]);
  expect(code).toBe(1);
  expect(out).toBe(
    'INVALID  the order certificate does not prove that strict-serializable holds: transaction 1 begins before transaction 0 commits, but it was invoked after that transaction completed.\n',
  );
});

test('exits with 1 if the certificate contradicts the recorded verdict', async () => {
  const proof = await tamperedCertificate(SKEWED, 'serializable', (document) => (document.verdict = 'pass'));
  const { code, out } = await runCli(['verify', proof, SKEWED]);
  expect([code, out]).toEqual([
    1,
    'INVALID  the cycle certificate proves that serializable is violated, but the recorded verdict is pass.\n',
  ]);
});

test('exits with 3 if the checker produced no certificate', async () => {
  const none = { kind: 'none', level: 'serializable', why: 'too many orders' };
  const proof = await tamperedCertificate(HISTORY, 'serializable', (document) => (document.certificate = none));
  const { code, out } = await runCli(['verify', proof, HISTORY]);
  expect([code, out]).toEqual([
    3,
    'NOTHING TO VERIFY  the checker produced no certificate for serializable: too many orders\n',
  ]);
});

test('exits with 1 if the certified level does not imply the requested one', async () => {
  const weaker = await tamperedCertificate(HISTORY, 'causal', (document) => {
    Object.assign(document, { options: { level: 'strict' } });
  });
  const { code, out } = await runCli(['verify', weaker, HISTORY]);
  expect([code, out]).toEqual([
    1,
    'INVALID  the commit-order certificate proves that causal holds, but the recorded verdict (pass) is for strict-serializable.\n',
  ]);
});

test.each<[string, () => Promise<string[]>, string]>([
  ['a missing file', async () => ['nowhere.json', HISTORY], 'cannot read the certificate nowhere.json: '],
  ['a file that is not JSON', async () => [HISTORY, HISTORY], 'is not a certificate: the file is not valid JSON. '],
  [
    'JSON that is not a certificate',
    async () => [writeFile('other.json', '{"kind":"order"}'), HISTORY],
    'is not a certificate: the file must have "touchstone": "certificate"',
  ],
  [
    'another history',
    async () => [await certificateOf(HISTORY, 'causal'), SKEWED],
    'belongs to a different history, which had 8 events; ',
  ],
  [
    'another history of the same size',
    async () => [await certificateOf(HISTORY, 'causal'), STALE],
    'belongs to a different history, which had as many transactions as ',
  ],
  [
    'a certificate that violates its schema',
    async () => [
      await tamperedCertificate(HISTORY, 'causal', ({ certificate }) => (certificate.transactions = 'all')),
      HISTORY,
    ],
    'is not a certificate: certificate.transactions must be array (see specs/certificate.schema.json).',
  ],
  ['an unknown format', async () => [HISTORY, HISTORY, '--format', 'edm'], 'unknown format "edm". Did you mean edn?'],
])('rejects %s with exit code 2', async (_, args, message) => {
  const { code, out, err } = await runCli(['verify', ...(await args())]);
  expect([code, out]).toEqual([2, '']);
  expect(err).toContain(message);
});

describe('a log that starts with existing data', () => {
  // No transaction writes x = 700, and no transaction after the write x = 1 may read it.
  const preloaded = writeFile(
    'kept.edn',
    committed(0, '[:r :x 700] [:w :x 1]') + committed(1, '[:r :x 1] [:r :y 701]'),
  );
  const stale = writeFile('began.edn', committed(0, '[:r :x 700] [:w :x 1]') + committed(1, '[:r :x 700]'));
  const proof = join(folder, 'preloaded.json');
  const check = (log: string, ...flags: string[]) =>
    runCli(['check', log, '--level', 'strict', '--certificate', proof, ...flags]);

  test('is undecided without a flag, unless it is a violation either way', async () => {
    const { code, out } = await check(preloaded);
    expect([code, out]).toEqual([
      3,
      expect.stringContaining('pass --preloaded if keys had values before the log began'),
    ]);
    expect((await check(stale)).code).toBe(1);
    expect((await runCli(['verify', proof, stale])).out).toMatch(/^VALID .* is violated \(2 transactions/);
  });

  test('gets the same verdicts from the linearizability checker', async () => {
    const exitCode = async (...flags: string[]) =>
      (await runCli(['check', preloaded, '--model', 'multi-register', ...flags])).code;
    expect([await exitCode(), await exitCode('--preloaded'), await exitCode('--no-preloaded')]).toEqual([3, 0, 1]);
  });

  test('passes with --preloaded, and verify states that assumption', async () => {
    expect((await check(preloaded, '--preloaded')).code).toBe(0);
    const { code, out } = await runCli(['verify', proof, preloaded]);
    expect([code, out]).toEqual([
      0,
      expect.stringContaining(
        'strict-serializable holds, assuming that values with no writer existed before the log began',
      ),
    ]);
  });

  test('has a thin-air read with --no-preloaded', async () => {
    const { code, out } = await check(preloaded, '--no-preloaded');
    expect([code, out]).toEqual([1, expect.stringContaining('thin-air')]);
    expect((await runCli(['verify', proof, preloaded])).out).toMatch(/^VALID .* is violated/);
    const timedOut = await runCli(['verify', proof, preloaded, '--budget', '0s']);
    expect([timedOut.code, timedOut.out]).toEqual([3, expect.stringMatching(/^UNDECIDED {2}the budget ran out/)]);
  });
});
