import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

/** docs/nodes.md runs the JavaScript starter, and shrinks the bug of the primary-backup bank. */

const EXAMPLES = join(PACKAGE_ROOT, 'examples', 'bank');
const PRIMARY_BACKUP = `node ${join(EXAMPLES, 'primary-backup.mjs')}`;

const folder = mkdtempSync(join(tmpdir(), 'bank-examples-'));
afterAll(() => rmSync(folder, { recursive: true }));

function simulate(scenario: string, node: string) {
  return runCli(['run', scenario, '--node', node, '--transport', 'stdio', '--sim', '--out', folder]);
}

describe('the primary-backup bank', () => {
  const scenario = 'bank/reference-crash-before-replication';

  test('passes although it is unavailable during the faults', async () => {
    expect(await simulate(scenario, PRIMARY_BACKUP)).toMatchObject({
      code: 0,
      out: expect.stringContaining('indeterminate'),
    });
  });

  test('fails if it acknowledges before it replicates', async () => {
    expect(await simulate(scenario, `${PRIMARY_BACKUP} --ack-early`)).toMatchObject({
      code: 1,
      out: expect.stringContaining('linearizability/no-order'),
    });
  });
});

testWithLanguages('python')('the Python starter recovers its transfers after a power failure', async () => {
  const node = `${PYTHON} ${join(EXAMPLES, 'python', 'node.py')}`;
  expect(await simulate('bank/reference-power-failure', node)).toMatchObject({ code: 0 });
});

test('--mix is rejected, because the reference implementation has its own messages', async () => {
  expect(await runCli(['conform', 'bank', '--node', PRIMARY_BACKUP, '--mix', '--out', folder])).toMatchObject({
    code: 2,
    err: expect.stringContaining('bank does not specify the messages between nodes'),
  });
});
