import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../../../test/support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'linearization-'));
afterAll(() => rmSync(folder, { recursive: true }));
const LOG = join(folder, 'log.edn');
const PROOF = join(folder, 'proof.json');

/** Writes a log in which all operations, given as `F VALUE`, are concurrent. Operation i is invoked at event i. */
function writeConcurrentLog(operations: readonly string[]): void {
  const lines = ['invoke', 'ok'].flatMap((type) =>
    operations.map((text, process) => `{:process ${process}, :type :${type}, :f :${text.replace(' ', ', :value ')}}`),
  );
  writeFileSync(LOG, lines.join('\n'));
}

const WRITE_THEN_READ = ['write', 'read']
  .flatMap((f) => ['invoke', 'ok'].map((type) => `{:process 0, :type :${type}, :f :${f}, :value 0}\n`))
  .join('');

async function verifyWith(order: readonly number[]): Promise<string> {
  const document = JSON.parse(readFileSync(PROOF, 'utf8'));
  writeFileSync(PROOF, JSON.stringify({ ...document, certificate: { ...document.certificate, order } }));
  const { code, out } = await runCli(['verify', PROOF, LOG]);
  return `${code} ${out}`;
}

test.each<[flags: string, operations: string[], wrongOrder: number[]]>([
  ['--initial 0', ['read 0', 'cas [0 1]', 'read 1'], [1, 0, 2]],
  ['--preloaded', ['read 7', 'cas [7 1]', 'read 1'], [2, 0, 1]],
  ['--model kv', ['put "a", :key 1', 'append "b", :key 1', 'get "ab", :key 1', 'put "c", :key 2'], [1, 0, 2, 3]],
  ['--model mutex', ['release nil', 'acquire nil'], [0, 1]],
  ['--model queue', ['enqueue 1', 'enqueue 2', 'dequeue 2'], [0, 1, 2]],
  ['--model multi-register', ['txn [[:w :a 1]]', 'txn [[:w :a 1] [:w :b 2]]', 'txn [[:r :a 1] [:r :b 2]]'], [0, 2, 1]],
  ['--model bank', ['read {0 1, 1 0}', 'transfer {:from 0, :to 1, :amount 1}', 'read {0 0, 1 1}'], [1, 0, 2]],
  [
    '--model bank',
    [
      'read {0 1, 1 0}',
      ...['0.7', '0.2M', '0.1'].map((n) => `transfer {:from 0, :to 1, :amount ${n}}`),
      'read {0 0, 1 1}',
    ],
    [1, 0, 2, 3, 4],
  ],
])('check %s writes a certificate, and a wrong order is rejected', async (flags, operations, wrongOrder) => {
  writeConcurrentLog(operations);
  expect((await runCli(['check', LOG, ...flags.split(' '), '--certificate', PROOF])).code).toBe(0);
  expect(await runCli(['verify', PROOF, LOG])).toMatchObject({ code: 0, out: expect.stringMatching(/^VALID /) });
  expect(await verifyWith(wrongOrder)).toMatch(/^1 INVALID .* cannot have its result/);
});

test.each([
  [[0, 2], '0 VALID  the certificate proves that the register is linearizable, given --initial 0 (2 operations'],
  [[2, 0], 'completed before #2 was invoked'],
  [[0], 'invoked at #2 completed but is not listed'],
  [[0, 0, 2], 'listed twice'],
  [[0, 1, 2], 'event #1 does not invoke'],
])('verifies the order %j', async (order, expected) => {
  writeFileSync(LOG, WRITE_THEN_READ);
  await runCli(['check', LOG, '--initial', '0', '--certificate', PROOF]);
  expect(await verifyWith(order)).toContain(expected);
});

test('counts the operations, and recognizes another log of the same length', async () => {
  writeConcurrentLog(['write 1', 'read 1']);
  await runCli(['check', LOG, '--initial', '0', '--certificate', PROOF]);
  expect(JSON.parse(readFileSync(PROOF, 'utf8')).history).toMatchObject({ events: 4, operations: 2 });
  writeFileSync(LOG, WRITE_THEN_READ);
  const result = await runCli(['verify', PROOF, LOG]);
  expect(result).toMatchObject({ code: 2, err: expect.stringContaining('belongs to a different history') });
});
