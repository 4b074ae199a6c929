import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../../checkers/verdict/expected-verdict.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { openSystemFile } from '../../../run/open-system.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { parseScenario } from '../../../scenario/parse.js';
import { measureProfile } from './pilot.js';
import { generateScenario } from './plans.js';
import { createPilotScenario } from './setups.js';

const folder = mkdtempSync(join(tmpdir(), 'slow-links-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Every node accepts writes, and the one with the highest Lamport time wins. With the bug, a write waits for no other. */
const STORE = `
module.exports = {
  name: 'store',
  config: { bug: false },
  operations: { save: { means: 'write', rename: { key: 'page' } }, load: { means: 'read', rename: { key: 'page' } } },
  checks: ['causal-order'],
  program(node, { bug }) {
    const [pages, version, waiting] = [{}, {}, []];
    const isReady = ({ after }) => bug || Object.entries(after).every(([id, count]) => (version[id] ?? 0) >= count);
    let time = 0;
    function apply(edit) {
      version[edit.origin] = (version[edit.origin] ?? 0) + 1;
      time = Math.max(time, edit.time);
      const old = pages[edit.page];
      if (!old || old.time < edit.time || (old.time === edit.time && old.origin < edit.origin)) pages[edit.page] = edit;
    }
    return {
      save(request) {
        const { page, value } = request.body;
        const edit = { type: 'edit', origin: node.id, time: time + 1, page, value, after: { ...version } };
        for (const peer of node.peers) node.send(peer, edit);
        apply(edit);
        node.reply(request, { type: 'save_ok' });
      },
      load: (request) => node.reply(request, { type: 'load_ok', value: pages[request.body.page]?.value ?? null }),
      edit({ body }) {
        waiting.push(body);
        while (waiting.some(isReady)) apply(...waiting.splice(waiting.findIndex(isReady), 1));
      },
    };
  },
};`;
const file = join(folder, 'system.cjs');
writeFileSync(file, STORE);

test.each([
  [true, ['causal-order/stale-read']],
  [false, []],
])('if a store ignores dependencies (%s), the second seed violates %j', (bug, rules) => {
  const setups = [{ nodes: 3, config: { bug } }];
  const pilot = createPilotScenario(openSystemFile(file), setups[0]!);
  const scenario = generateScenario({ pilot, setups, profile: measureProfile(pilot) }, 2);
  expect(scenario.name).toBe('store with slow links in turn');
  const { checks, verdict } = checkInSimulation(scenario);
  expect(violatedRules(checks)).toEqual(rules);
  expect(verdict.verdict).toBe(bug ? 'fail' : 'pass');
});

test.each([
  ['workload: {clients: 4}', [1, 1, 4]],
  ['workload: {clients: 4, singleWriterKeys: 100%}', [1, 1, 1]],
  ['workload: {clients: 4, rate: 100}', [4, 4, 4]],
  ['workload: {clients: 4}\nrevision: 8', [4, 4, 4]],
])('with %j, the three keys have %j writers', (text, expected) => {
  const scenario = parseScenario(`system: ${file}\n${text}`, 'x.yaml', SCENARIO_CONTEXT, openSystemFile(file));
  const { log: history } = checkInSimulation(scenario);
  const saves = Array.from({ length: history.length }, (_, row) => row).filter(
    (row) => history.kinds[history.kind[row]!]!.k === 'invoke' && history.body(row).do === 'save',
  );
  const countWriters = (page: number) =>
    new Set(saves.filter((row) => history.body(row).page === page).map((row) => history.process[row])).size;
  expect([0, 1, 2].map(countWriters).sort()).toEqual(expected);
});
