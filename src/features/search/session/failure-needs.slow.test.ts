import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useSharedWorkers } from '../../../../test/support/shared-workers.js';
import type { ExploreScenarioOptions } from '../../../api/option-types.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';
import { exploreSeeds } from '../api.js';

useSharedWorkers();
const out = mkdtempSync(join(tmpdir(), 'touchstone-failure-needs-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(out, { recursive: true, maxRetries: 3 });
});

/** An echo node that reports the length of a file that it never syncs. */
const NODE = `import { appendFileSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
const print = (value) => console.log(JSON.stringify(value));
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (body.type !== 'init') {
    const log = process.env.TOUCHSTONE_DATA_DIR + '/log';
    appendFileSync(log, 'x');
    print({ kind: 'monotonic', key: 'length', value: readFileSync(log).length });
  }
  print({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo } });
});`;
const program = join(out, 'node.mjs');
const system = join(out, 'system.yaml');
writeFileSync(program, NODE);
writeFileSync(system, 'name: counter\nextends: echo\ntolerates: {reordering: false, crashes: false}');

function explore(options: ExploreScenarioOptions) {
  const node = `node ${program}`;
  return exploreSeeds(system, { node, out, jobs: 1, firstSeed: 1, seeds: 10, shrink: false, ...options });
}

test('a failure says that it needs power loss', async () => {
  const result = await explore({ withFaults: ['power-loss'], withoutFaults: ['all'] });
  const { needs, histories } = result.violations[0]!;
  expect(needs!.map(({ kind }) => kind)).toEqual(['power-loss']);
  expect(needs![0]!.summary).toMatch(/^fails only with/);
  expect(result.explain()).toContain(needs![0]!.summary);
  expect(result.explain({ verbose: true })).toContain('--with-faults power-loss --without-faults all');
  expect(JSON.parse(readFileSync(histories[0]!, 'utf8').split('\n')[0]!).spec.tolerates.powerLoss).toBe(true);
});
