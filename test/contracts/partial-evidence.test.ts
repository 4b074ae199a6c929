import { join } from 'node:path';
import { violatedRules } from '../../checkers/core/expected-verdict.js';
import { runCheckers } from '../../checkers/core/run-checkers.js';
import type { History } from '../../src/history/history.js';
import { parseHistory } from '../../src/history/io/read.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { runInSimulation } from '../../src/run/simulate.js';
import { type EditableEvent, editableEventsOf } from '../../src/selftest/editable-event.js';
import { createHistoryEditor } from '../../src/selftest/history-editor.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Each kind of local event is optional. Omitting one, on all nodes or on one node, must not cause a violation. */
test.each([
  'mutex-ledger/reference-slow-replies',
  'snapshot-bank/reference-late-nodes',
  'snapshot-bank/reference-retried-sends',
  'branch-bank/reference-lossy-partition',
  'paxos-bank/reference-own-writes',
  'shard-bank/reference-in-doubt',
])('%s has no violations when some local events are omitted', (name) => {
  const log = runInSimulation(openScenario(join(PACKAGE_ROOT, 'scenarios', `${name}.yaml`))).log!;
  const events = editableEventsOf(log);
  const reported = events.filter(({ v, k }) => v === 'node' && k !== 'recv' && k !== 'timer');
  const falsePositives: Record<string, string[]> = {};
  const checkWithout = (label: string, header: History['header'], isOmitted: (event: EditableEvent) => boolean) => {
    const copy = createHistoryEditor(Object.create(log, { header: { value: header } }), events, false);
    for (const event of reported) if (isOmitted(event)) copy.drop(event.id);
    const rules = violatedRules(runCheckers(parseHistory(copy.bytes(), name), header.checks));
    if (rules.length > 0) falsePositives[label] = rules;
  };
  const kinds = [...new Set(reported.map(({ k }) => k))];
  for (const kind of kinds) {
    checkWithout(`no ${kind}`, log.header, ({ k }) => k === kind);
    checkWithout(`only ${kind}`, log.header, ({ k }) => k !== kind);
    const node = log.header.nodes[0]!;
    checkWithout(
      `no ${kind} of ${node}`,
      withOwnProgram(log, node),
      (event) => event.k === kind && event.node === node,
    );
  }
  expect(kinds.length).toBeGreaterThan(2);
  expect(falsePositives).toEqual({});
});

/**
 * Gives a node its own program, because nodes that run the same program are expected to report the same kinds of event.
 */
function withOwnProgram({ header }: History, node: string): History['header'] {
  const scenario = structuredClone(header.scenario) as { nodes?: Record<string, object> };
  scenario.nodes = { ...scenario.nodes, [node]: { ...scenario.nodes?.[node], run: { command: ['./its-own'] } } };
  return { ...header, scenario };
}
