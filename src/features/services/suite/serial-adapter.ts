import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { membersOf } from '../../clusters/members/section.js';
import { SERIAL_ADAPTER_ADVICE } from '../compare/obligations.js';
import { wereSentInTurn } from '../model/conflicts.js';
import type { RaceScript } from '../observe/pair-scripts.js';
import { createSuiteScenario, type DerivedSuite, type ScriptTracer, type SuiteInputs } from './suite.js';

/**
 * Checks that the adapter, the user's code that sends requests to the service, can send two at once. One with a lock or
 * a blocking call cannot, so every race would pass without having happened. The trials of the comparison detect that
 * themselves. The scenarios for rules do not, so one extra run sends many requests at once, and its traffic is
 * examined.
 */

/** With so many requests, at least two overlap even if the service is fast. */
const BURST_SIZE = 8;

/**
 * Sends the two requests of `race`, such as `book` and `cancel`, four times each and all at once. If the traffic shows that they went
 * out one at a time, the result has `whyUnknown`, which keeps the suite from passing. If the run fails, that is only an omission, a
 * sentence in the report on what was not tested.
 */
export async function reviewOverlap(
  inputs: SuiteInputs,
  race: RaceScript,
  trace: ScriptTracer,
): Promise<Pick<DerivedSuite, 'omissions' | 'whyUnknown'>> {
  // Without an adapter, the system file declares the requests, and those are always sent concurrently.
  if (membersOf(inputs.pilot)!.adapter === undefined) return { omissions: [] };
  // `together` are the two requests, and `preparing` are the entries that lead to the state in which they work.
  const { preparing, together } = race.firstRace;
  const burst = Array.from({ length: BURST_SIZE }, (_, i) => ({ ...together[i % 2], client: `c${i + 1}` }));
  const title = 'many requests at once';
  const { scenario } = createSuiteScenario(inputs, title, title, { steps: [...preparing, { together: burst }] });
  const run = await trace(scenario, { isOptional: true });
  if (run?.traffic === undefined)
    return {
      omissions: ['Whether the adapter lets the requests of a race overlap: the run that tests that did not complete.'],
    };
  const start = workloadStartTime(run.log);
  const sent = run.traffic.exchanges.filter((one) => one.start >= start);
  if (!wereSentInTurn(sent, BURST_SIZE)) return { omissions: [] };
  return {
    omissions: [`Races: the adapter sent the requests of "${race.title}" one at a time.`],
    whyUnknown: `the requests of "${race.title}" never overlapped. ${SERIAL_ADAPTER_ADVICE}.`,
  };
}
