import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry } from '../../../../src/support/package-root.js';
import { runClusterProject } from '../../../support/run/cluster-project.js';
import { LEGAL } from '../../../support/saboteurs/legal.js';

// A sample of the matrix, for real clusters. With one client, the seed fixes the order of the requests.

const OPERATIONS = 100;
const parent = mkdtempSync(join(tmpdir(), 'saboteurs-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

async function runMember(workload: string, behavior: string): Promise<string> {
  const server = `'${process.execPath}' '${compiledEntry('test/support/saboteurs/member-main.ts')}'`;
  const { output } = await runClusterProject(parent, {
    system: { extends: workload },
    members: { ports: ['client'], command: `${server} {host} {port.client} ${workload} ${OPERATIONS} '${behavior}'` },
    scenario: { workload: { clients: 1, operations: OPERATIONS } },
  });
  return output;
}

test.concurrent.each(['g-set', 'lin-kv'])('a correct member passes %s', async (workload) => {
  expect(await runMember(workload, '')).toMatch(/^PASS/);
});

// Real runs are slow, so these stand for the final reads, progress and the order of operations. Each gets one workload that forbids it.
const BEHAVIORS = [
  'loses all state after the last operation',
  'answers only with errors',
  'serves old replies',
] as const;
test.concurrent.each(BEHAVIORS)('a member that %s does not pass', async (behavior) => {
  const workload = 'g-set' in LEGAL[behavior] ? 'lin-kv' : 'g-set';
  expect(await runMember(workload, behavior)).toMatch(/^(FAIL|UNKNOWN)/);
});
