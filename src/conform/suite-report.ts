/**
 * A suite can fail to pass although each of its runs did, for example if it was interrupted. These functions describe such a cause as
 * a Report of its own, so that every output format lists it like a run. An obligation is a requirement that is met, violated or open.
 */

import { decide, type Obligation, obligate } from '../../checkers/base/obligation.js';
import type { Report } from '../report/report.js';

const SUITE_ENDS = obligate('completion', 'the suite runs to its end', 'conform');
const UPDATES_WORK = obligate('search', 'every update has an effect', '--dry-run');

interface SuiteFacts {
  system: string;
  /** What the suite must meet beyond its runs. */
  obligations: readonly Obligation[];
  /** The requirement that the generated search passes. Undefined if there was none, or if the report of a run already shows its failure. */
  search: Obligation | undefined;
  interrupted: boolean;
}

/** Returns undefined if the suite meets all obligations that belong to none of its runs. */
export function reportOnSuite(
  { system, obligations: own, search, interrupted }: SuiteFacts,
  command: Pick<Report, 'program' | 'again'>,
): Report | undefined {
  const obligations = interrupted
    ? [SUITE_ENDS.open('the suite was interrupted')]
    : [SUITE_ENDS.met(), ...(search === undefined ? [] : [search]), ...own];
  const { verdict, reason } = decide(obligations);
  if (reason === undefined) return undefined;
  const because = reason.why!;
  // A report's verdict is that of its checks, and this one has none. A failed search is an unmet expectation, which exits with 1.
  return {
    ...{ scenario: `the suite of ${system}`, system: '', nodes: [], seed: 0, where: '', ...command },
    ...{ expected: 'pass', asExpected: false, verdict: 'unknown', because, obligations, checks: [], notExercised: [] },
    unmet: verdict === 'fail' ? [{ where: reason.source, summary: because, events: [] }] : [],
    ...(reason.kind === 'completion' && !interrupted && { broken: because }),
  };
}

/** Reports an exit code that nothing else explains, as when a baseline cannot be written because the suite has stopped early. */
export function reportOnStop(
  system: string,
  why: string,
  command: Pick<Report, 'program' | 'again'>,
): Report | undefined {
  const obligations = [SUITE_ENDS.open(why || 'the suite stopped early')];
  return reportOnSuite({ system, obligations, search: undefined, interrupted: false }, command);
}

/** Reports a dry run that did not show an effect of every update. */
export function reportOnDryRun(
  system: string,
  why: string,
  isBroken: boolean,
  command: Pick<Report, 'program' | 'again'>,
): Report | undefined {
  const obligations = [(isBroken ? SUITE_ENDS : UPDATES_WORK).open(why)];
  return reportOnSuite({ system, obligations, search: undefined, interrupted: false }, command);
}
