/** Takes the state that the nodes of a failure offer. The run is repeated for that, so that no other run pays, and no verdict can change. */

import { violationsInReportOrder } from '../../../../checkers/base/violation-order.js';
import { lastRepliesOf } from '../../../../checkers/evidence/calls/replies.js';
import type { RunExplainer } from '../../../app/run/run-report.js';
import type { History } from '../../../history/history.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { maskData } from '../../../history/output-masking.js';
import type { NodeStates } from '../../../report/node-states.js';
import { hasHostablePrograms } from '../../../run/launcher.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { findFirstChangedEvent, withRepeatedRun } from './repeat-run.js';

const MAX_NODES = 4;

export const nodeStateExplainer: RunExplainer = {
  name: 'node states',
  appliesTo: ({ host }) => host === 'sim',
  amendRunReport(report, { scenario, checks, unmet, broken }, history) {
    if (report.asExpected || broken !== undefined) return report;
    const evidence = violationsInReportOrder(checks)[0]?.violation ?? unmet[0];
    const nodeStates = takeNodeStates(scenario, history, evidence?.events ?? []);
    return nodeStates === undefined ? report : { ...report, nodeStates };
  },
};

/** Returns undefined unless a node of these events offers its state, and the run repeats up to the last of them. */
export function takeNodeStates(
  scenario: Scenario,
  history: History,
  events: readonly number[],
): NodeStates | undefined {
  // Only Node.js programs can offer one.
  if (!hasHostablePrograms(scenario) || scenario.callerDriven !== undefined) return undefined;
  // A node has its part in an operation when it replies.
  const rows = events.map((row) => lastRepliesOf(history).get(row)?.row ?? row).sort((a, b) => b - a);
  const named = new Set(rows.map((row) => history.processes[history.process[row]]?.participant));
  const involved = [...named].filter((id) => scenario.nodes.some((node) => node.id === id)).slice(0, MAX_NODES);
  if (involved.length === 0) return undefined;
  const [event] = rows;
  try {
    return withRepeatedRun(scenario, (run) => {
      if (run.advance(() => run.countEvents() > event)) return undefined;
      const nodes = involved.sort().flatMap((node) => {
        const code = run.codeOf(node!);
        const answer = code?.canAnswer?.('state') ? code.query!('state') : '';
        if (answer === '') return [];
        return { node, ...(answer === undefined ? { error: 'it did not return' } : maskData(parseExactJson(answer))) };
      });
      if (nodes.length === 0) return undefined;
      return findFirstChangedEvent(history, run.readHistory(), event) === undefined ? { event, nodes } : undefined;
    });
  } catch {
    // The failure stands without the states.
    return undefined;
  }
}
