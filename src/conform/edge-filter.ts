/**
 * An edge scenario is derived without knowing the design of a system, so it may leave a check too little to examine, or too much.
 * That is no reason to doubt the system. Such a run is dropped, and the report lists its scenario as not tested.
 *
 * It is dropped only once other runs have shown all that it lacks. So each check decides somewhere, and a node that only returns
 * errors never passes. A run that lacks a recovery or its final state is never dropped, because that may hide harm.
 */

import { isBlocking, type Obligation, type ObligationKind } from '../../checkers/base/obligation.js';
import { EXIT } from '../app/exit-code.js';
import type { FinishedRun } from '../app/run/execute-runs.js';
import { traitsOf } from '../history/traits.js';
import { scenarioNameOf } from '../report/report.js';
import { isEdgeName } from '../scenario/edges/derive-edges.js';
import type { Scenario } from '../scenario/scenario.js';

/** A bank with a prescribed protocol must decide its edge scenarios, and a user's file of the same name is not derived. */
export function isEdgeOfUnknownDesign({ file, source, definition }: Scenario): boolean {
  const isDerived = isEdgeName(scenarioNameOf(file)) && Object(source).generated === true;
  return isDerived && !traitsOf(definition.spec).prescribesProtocol;
}

const KINDS_OF_HARM: readonly ObligationKind[] = ['serving', 'recovery', 'final-state', 'final-reads', 'completion'];

const isDueToScenario = ({ kind, cause }: Obligation) =>
  cause !== undefined && cause !== 'defect' && !KINDS_OF_HARM.includes(kind);

/** Passes each run on to `keep` or `drop`. One that may be dropped waits for the runs that could make up for it. */
export function createEdgeFilter<Run extends Pick<FinishedRun, 'code' | 'report'>>(
  isEdge: (run: Run) => boolean,
  { keep, drop }: Record<'keep' | 'drop', (run: Run) => void>,
) {
  const shown = new Set<string>();
  const waiting = new Map<Run, Obligation[]>();

  function add(run: Run): void {
    const { obligations = [] } = run.report;
    const lacking = obligations.filter(isBlocking);
    const mayDrop = run.code === EXIT.undecided && isEdge(run) && lacking.length > 0 && lacking.every(isDueToScenario);
    if (mayDrop) waiting.set(run, lacking);
    else {
      keep(run);
      for (const { what, state } of obligations) if (state === 'met') shown.add(what);
    }
    dropRedundant();
  }

  function dropRedundant(): void {
    for (const [run, lacking] of waiting) {
      if (!lacking.every(({ what }) => shown.has(what))) continue;
      waiting.delete(run);
      drop(run);
    }
  }

  function flush(): void {
    for (const run of waiting.keys()) keep(run);
    waiting.clear();
  }

  return { add, flush };
}
