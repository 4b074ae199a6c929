import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';

/** `touchstone verify`, on what `touchstone check --certificate` writes about logs of Jepsen's. */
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
/** The same, but that the last read is stale. */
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

test('what proves a pass holds: 0', async () => {
  const proof = await certificateOf(HISTORY, 'strict-serializable');
  const { code, out, err } = await runCli(['verify', proof, HISTORY]);
  expect({ code, out, err }).toEqual({
    code: 0,
    out: `HOLDS  the certificate (order) that strict-serializable holds: 4 transactions in ${HISTORY}.\n`,
    err: '',
  });
});

test('what proves a violation holds: 0', async () => {
  const { code, out } = await runCli(['verify', await certificateOf(SKEWED, 'serializable'), SKEWED]);
  expect([code, out]).toEqual([
    0,
    `HOLDS  the certificate (cycle) that serializable is violated: 3 transactions in ${SKEWED}.\n`,
  ]);
});

interface Document {
  verdict: string;
  certificate: { kind?: string; transactions?: unknown };
}

/** The certificate's file with something changed. */
async function tamperedCertificate(
  history: string,
  level: string,
  change: (document: Document) => void,
): Promise<string> {
  const document = JSON.parse(readFileSync(await certificateOf(history, level), 'utf8'));
  change(document);
  return writeFile('changed.json', JSON.stringify(document));
}

test('one that was tampered with does not: 1', async () => {
  const proof = await tamperedCertificate(HISTORY, 'strict-serializable', ({ certificate }) =>
    (certificate.transactions as number[]).reverse(),
  );
  const { code, out } = await runCli(['verify', proof, HISTORY]);
  expect(code).toBe(1);
  expect(out).toBe(
    'DOES NOT HOLD  the certificate (order) that strict-serializable holds: transaction 1 begins before transaction 0 commits: that had ended before it was invoked.\n',
  );
});

test('a verdict that its proof does not bear out: 1', async () => {
  const proof = await tamperedCertificate(SKEWED, 'serializable', (document) => (document.verdict = 'pass'));
  const { code, out } = await runCli(['verify', proof, SKEWED]);
  expect([code, out]).toEqual([
    1,
    'DOES NOT HOLD  the certificate (cycle) that serializable is violated is right, but the verdict that it comes with is pass.\n',
  ]);
});

test('where the check had none to give: 3', async () => {
  const none = { kind: 'none', level: 'serializable', why: 'too many orders' };
  const proof = await tamperedCertificate(HISTORY, 'serializable', (document) => (document.certificate = none));
  const { code, out } = await runCli(['verify', proof, HISTORY]);
  expect([code, out]).toEqual([
    3,
    'NOTHING TO VERIFY  the check gave no certificate for serializable: too many orders\n',
  ]);
});

test('a certificate of a level that does not imply the one asked for: 1', async () => {
  const weaker = await tamperedCertificate(HISTORY, 'causal', (document) => {
    Object.assign(document, { options: { level: 'strict' } });
  });
  const { code, out } = await runCli(['verify', weaker, HISTORY]);
  expect([code, out]).toEqual([
    1,
    'DOES NOT HOLD  the certificate (commit-order) that causal holds is right, but the verdict that it comes with, pass, is about strict-serializable.\n',
  ]);
});

test.each<[string, () => Promise<string[]>, string]>([
  ['no file', async () => ['nowhere.json', HISTORY], 'cannot read the certificate nowhere.json: '],
  ['no JSON', async () => [HISTORY, HISTORY], 'is no certificate: it is not one JSON document. '],
  [
    'no certificate',
    async () => [writeFile('other.json', '{"kind":"order"}'), HISTORY],
    'is no certificate: it has no "touchstone": "certificate"',
  ],
  [
    'another history',
    async () => [await certificateOf(HISTORY, 'causal'), SKEWED],
    'is about another history: that had 8 events, and ',
  ],
  [
    'another history of the same size',
    async () => [await certificateOf(HISTORY, 'causal'), STALE],
    'is about another history: that had as many transactions as ',
  ],
  [
    'nonsense',
    async () => [
      await tamperedCertificate(HISTORY, 'causal', ({ certificate }) => (certificate.transactions = 'all')),
      HISTORY,
    ],
    'is no certificate: certificate.transactions must be array (specs/certificate.schema.json).',
  ],
  ['no such format', async () => [HISTORY, HISTORY, '--format', 'edm'], 'no format is called "edm". Did you mean edn?'],
])('bad input: %s: 2', async (_, args, message) => {
  const { code, out, err } = await runCli(['verify', ...(await args())]);
  expect([code, out]).toEqual([2, '']);
  expect(err).toContain(message);
});

describe('of a log that began with data in it', () => {
  // Nobody wrote x = 700, and whoever comes after x = 1 must not find it.
  const preloaded = writeFile(
    'kept.edn',
    committed(0, '[:r :x 700] [:w :x 1]') + committed(1, '[:r :x 1] [:r :y 701]'),
  );
  const stale = writeFile('began.edn', committed(0, '[:r :x 700] [:w :x 1]') + committed(1, '[:r :x 700]'));
  const proof = join(folder, 'preloaded.json');
  const check = (log: string, ...flags: string[]) =>
    runCli(['check', log, '--level', 'strict', '--certificate', proof, ...flags]);

  test('nobody says so: undecided, unless it is violated in any case', async () => {
    const { code, out } = await check(preloaded);
    expect([code, out]).toEqual([3, expect.stringContaining('if it was there before the log began, say --preloaded')]);
    expect((await check(stale)).code).toBe(1);
    expect((await runCli(['verify', proof, stale])).out).toMatch(/^HOLDS .* is violated: 2 transactions/);
  });

  test('the same as single objects', async () => {
    const codes = ['--preloaded', '--no-preloaded'].map((flag) => [
      'check',
      preloaded,
      '--model',
      'multi-register',
      flag,
    ]);
    expect((await runCli(codes[0]!.slice(0, -1))).code).toBe(3);
    expect([(await runCli(codes[0]!)).code, (await runCli(codes[1]!)).code]).toEqual([0, 1]);
  });

  test('with --preloaded the proof says what it takes for granted', async () => {
    expect((await check(preloaded, '--preloaded')).code).toBe(0);
    const { code, out } = await runCli(['verify', proof, preloaded]);
    expect([code, out]).toEqual([
      0,
      expect.stringContaining('strict-serializable holds if what nobody wrote was there before the log began'),
    ]);
  });

  test('with --no-preloaded it is thin air', async () => {
    const { code, out } = await check(preloaded, '--no-preloaded');
    expect([code, out]).toEqual([1, expect.stringContaining('thin-air')]);
    expect((await runCli(['verify', proof, preloaded])).out).toMatch(/^HOLDS .* is violated/);
    const timedOut = await runCli(['verify', proof, preloaded, '--budget', '0s']);
    expect([timedOut.code, timedOut.out]).toEqual([3, expect.stringMatching(/^UNDECIDED {2}it would take too long/)]);
  });
});
