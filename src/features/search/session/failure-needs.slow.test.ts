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

/** An echo node that reports a number, which decreases only under the fault that its argument names. */
const NODE = `import { appendFileSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
const fault = process.argv[2];
const print = (value) => console.log(JSON.stringify(value));
const report = (key, value) => print({ kind: 'monotonic', key, value });
let peers, sent = 0;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === 'count') return report('count', body.count);
  if (body.type === 'init') peers = dest === body.node_ids[0] ? body.node_ids.slice(1) : [];
  else if (fault === 'skew') report('time', Date.now());
  else if (fault === 'reorder')
    for (const peer of [...peers, ...peers]) print({ src: dest, dest: peer, body: { type: 'count', count: ++sent } });
  else {
    const log = process.env.TOUCHSTONE_DATA_DIR + '/log';
    appendFileSync(log, 'x');
    report('length', readFileSync(log).length);
  }
  print({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo } });
});`;
const program = join(out, 'node.mjs');
const system = join(out, 'system.yaml');
writeFileSync(program, NODE);
writeFileSync(system, 'name: counter\nextends: echo\ntolerates: {reordering: false, crashes: false}');

function explore(fault: string, options: ExploreScenarioOptions) {
  const node = `node ${program} ${fault}`;
  return exploreSeeds(system, { node, out, jobs: 1, firstSeed: 1, seeds: 10, shrink: false, ...options });
}

test.each([
  ['power-loss', 'powerLoss', ['power-loss']],
  ['skew', 'skew', ['skew']],
  ['reorder', 'reordering', ['reorder', 'nodes']],
])('a failure says that it needs %s', async (fault, key, kinds) => {
  const result = await explore(fault, { withFaults: [fault], withoutFaults: ['all'] });
  const { needs, histories } = result.violations[0]!;
  expect(needs!.map(({ kind }) => kind)).toEqual(kinds);
  expect(needs![0]!.summary).toMatch(/^fails only with/);
  expect(result.explain()).toContain(needs![0]!.summary);
  expect(result.explain({ verbose: true })).toContain(`--with-faults ${fault} --without-faults all`);
  expect(JSON.parse(readFileSync(histories[0]!, 'utf8').split('\n')[0]!).spec.tolerates[key]).toBe(true);
});

test.each([
  ['power-loss', { withFaults: ['crash'], withoutFaults: ['power-loss'] }],
  ['skew', { withoutFaults: ['all'] }],
  ['reorder', {}],
])('the search passes without %s, and says that it was omitted', async (fault, options) => {
  const { outcome, omitted } = await explore(fault, { ...options, seeds: 3 });
  expect([outcome, omitted]).toEqual(['as expected', expect.arrayContaining([fault])]);
});
