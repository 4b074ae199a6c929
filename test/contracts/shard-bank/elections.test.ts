import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

/** A node that compares ballots as text finds 10 lower than 9, so no ballot from 10 to 89 can win. It violates no rule. */

const SCENARIO = 'reference-leaders-fall';
const TITLE = 'leaders crash with transfers in flight';
const NODE = `node ${join(PACKAGE_ROOT, 'test/contracts/shard-bank/testdata/node.mjs')}`;
const NOTE = /g1 had no leader for [\d.]+ s, .* times its election timeout\. [78]\d ballots in a row elected nobody\./;

const folder = mkdtempSync(join(tmpdir(), 'touchstone-elections-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function runWithNode(command: string, ...args: string[]) {
  const { code, out, err } = await runCli([...args, '--sim', '--node', command, '--out', folder]);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

test('run passes, with a note on the time and the ballots', async () => {
  const result = await runWithNode(`${NODE} text-ballots`, 'run', `shard-bank/${SCENARIO}`);
  expect(result).toEqual({ code: 0, text: expect.stringMatching(NOTE) });
});

test('conform shows the note in its summary', async () => {
  const result = await runWithNode(`${NODE} text-ballots`, 'conform', 'shard-bank', '--only', TITLE, '--seeds', '1');
  expect(result).toEqual({ code: 0, text: expect.stringMatching(`Elections: - In scenario \\d+, ${NOTE.source}`) });
});

test('the correct node gets no note', async () => {
  const result = await runWithNode(NODE, 'run', `shard-bank/${SCENARIO}`);
  expect(result).toEqual({ code: 0, text: expect.not.stringContaining('no leader') });
});
