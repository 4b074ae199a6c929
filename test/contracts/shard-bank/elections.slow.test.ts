import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

/** The example node is changed to ignore the promises for its first 29 ballots. That delays its leader, but violates no rule. */

skipConfirmations();

const SCENARIO = 'reference-leaders-fall';
const TITLE = 'leaders crash with transfers in flight';
const NODE = 'shard-bank/javascript/node.mjs';
const EXAMPLES = join(PACKAGE_ROOT, 'examples');
const NOTE = /g1 had no leader for [\d.]+ s, .* times its election timeout\. 29 ballots in a row elected nobody\./;

const folder = mkdtempSync(join(tmpdir(), 'touchstone-elections-'));
const faultyExamples = join(folder, 'examples');

beforeAll(() => {
  for (const file of [NODE, 'link.mjs', 'replica.mjs']) cpSync(join(EXAMPLES, file), join(faultyExamples, file));
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(faultyExamples, 'node_modules'));
  const paxos = readFileSync(join(EXAMPLES, 'paxos.mjs'), 'utf8');
  const faulty = paxos.replace('&& becomeLeader()', '&& promised[0] >= 30 && becomeLeader()');
  expect(faulty).not.toBe(paxos);
  writeFileSync(join(faultyExamples, 'paxos.mjs'), faulty);
});
afterAll(() => rmSync(folder, { recursive: true }));

async function runWithFaultyNode(...args: string[]) {
  const command = `node ${join(faultyExamples, NODE)}`;
  const { code, out, err } = await runCli([...args, '--sim', '--node', command, '--out', folder]);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

test('conform passes, with a note on the time and the ballots', async () => {
  const result = await runWithFaultyNode(
    'conform',
    'shard-bank',
    '--only',
    TITLE,
    '--seeds',
    '1',
    '--jobs',
    '1',
    '--verbose',
  );
  expect(result).toEqual({ code: 0, text: expect.stringMatching(`Elections: - In scenario \\d+, ${NOTE.source}`) });
});

test('the reference implementation gets no note', async () => {
  const result = await runCli(['run', `shard-bank/${SCENARIO}`, '--sim', '--out', folder]);
  expect(result).toMatchObject({ code: 0, out: expect.not.stringMatching(/no\s+leader/) });
});
