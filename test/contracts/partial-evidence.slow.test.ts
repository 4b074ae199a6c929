import { join } from 'node:path';
import { violatedRules } from '../../checkers/verdict/expected-verdict.js';
import { concludeRun } from '../../checkers/verdict/obligations/conclude.js';
import { runCheckers } from '../../checkers/verdict/run-checkers.js';
import { type EditableEvent, editableEventsOf } from '../../src/features/selftest/editable-event.js';
import { createHistoryEditor } from '../../src/features/selftest/history-editor.js';
import type { History } from '../../src/history/history.js';
import { parseHistory } from '../../src/history/io/read.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { runInSimulation } from '../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** For each kind of local event: a checker that must not pass without it. No rule depends on the other kinds alone. */
const DEPENDENT_CHECKERS: Record<string, string> = {
  request: 'mutual-exclusion',
  enter: 'mutual-exclusion',
  leave: 'mutual-exclusion',
  block: 'hash-chain',
  join: 'snapshot-consistency',
  record: 'snapshot-consistency',
  channel: 'snapshot-consistency',
  apply: 'exactly-once',
  lead: 'consensus',
  accepted: 'consensus',
  execute: 'consensus',
  post: 'exactly-once',
};

/** Each kind of local event is optional. Omitting one, on all nodes or on one node, must not cause a violation. */
test.each([
  'mutex-ledger/reference-slow-replies',
  'snapshot-bank/reference-late-nodes',
  'snapshot-bank/reference-slow-join',
  'snapshot-bank/reference-retried-sends',
  'branch-bank/reference-lossy-partition',
  'shard-bank/reference-in-doubt',
])('%s has no violation and no unfounded pass when some local events are omitted', (name) => {
  const log = runInSimulation(openScenario(join(PACKAGE_ROOT, 'scenarios', `${name}.yaml`))).log!;
  const events = editableEventsOf(log);
  const reported = events.filter(({ v, k }) => v === 'node' && k !== 'recv' && k !== 'timer');
  const problems: string[] = [];
  const checkWithout = (
    label: string,
    header: History['header'],
    isOmitted: (event: EditableEvent) => boolean,
    dependent?: string,
  ) => {
    const copy = createHistoryEditor(Object.create(log, { header: { value: header } }), events, false);
    for (const event of reported) if (isOmitted(event)) copy.drop(event.id);
    const checks = runCheckers(parseHistory(copy.bytes(), name), header.checks);
    problems.push(...violatedRules(checks).map((rule) => `${label}: ${rule}`));
    if (checks.some(({ checker, verdict }) => checker === dependent && verdict === 'pass'))
      problems.push(`${label}: ${dependent} passes`);
  };
  const kinds = [...new Set(reported.map(({ k }) => k))];
  for (const kind of kinds) {
    const dependent = DEPENDENT_CHECKERS[kind];
    checkWithout(`no ${kind}`, log.header, ({ k }) => k === kind, dependent);
    checkWithout(`only ${kind}`, log.header, ({ k }) => k !== kind);
    const node = log.header.nodes.find((id) => reported.some((event) => event.k === kind && event.node === id))!;
    const isOwn = (event: EditableEvent) => event.k === kind && event.node === node;
    checkWithout(`no ${kind} of ${node}`, log.header, isOwn, dependent);
    checkWithout(`no ${kind} of ${node}, which runs its own program`, withOwnProgram(log, node), isOwn);
  }
  expect(kinds.length).toBeGreaterThan(2);
  expect(problems).toEqual([]);
});

/**
 * Gives a node its own program, because nodes that run the same program are expected to report the same kinds of event.
 */
function withOwnProgram({ header }: History, node: string): History['header'] {
  const scenario = structuredClone(header.scenario) as { nodes?: Record<string, object> };
  scenario.nodes = { ...scenario.nodes, [node]: { ...scenario.nodes?.[node], run: { command: ['./its-own'] } } };
  return { ...header, scenario };
}

test.each([
  ['snapshot-bank/reference-late-nodes', 'join'],
  ['snapshot-bank/reference-late-nodes', 'record'],
  ['snapshot-bank/reference-late-nodes', 'channel'],
  ['mutex-ledger/reference-slow-replies', 'enter'],
  ['mutex-ledger/reference-slow-replies', 'leave'],
])('if the nodes of %s omit %s, all advice asks for that event alone', (name, kind) => {
  const log = runInSimulation(openScenario(join(PACKAGE_ROOT, 'scenarios', `${name}.yaml`))).log!;
  const events = editableEventsOf(log);
  const copy = createHistoryEditor(log, events, false);
  for (const event of events) if (event.v === 'node' && event.k === kind) copy.drop(event.id);
  const history = parseHistory(copy.bytes(), name);
  const { checks: requests, spec } = history.header;
  const checks = runCheckers(history, requests);
  const advice = `could be checked if every node reports the local event ${kind}`;
  expect(checks.find(({ checker }) => checker === DEPENDENT_CHECKERS[kind])!.remedy).toBe(`this ${advice}`);
  const { obligations } = concludeRun(checks, requests, history, { promises: spec.promises });
  const given = obligations.flatMap(({ why }) => why?.match(/could be checked if [^;]*/) ?? []);
  expect(new Set([advice, ...given])).toEqual(new Set([advice]));
});
