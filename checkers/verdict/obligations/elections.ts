import type { History } from '../../../src/history/history.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { formatWait } from '../../diagnosis/gave-up.js';
import { findLeaderlessPeriods, type LeaderlessPeriod } from '../../evidence/availability/leaderless.js';
import { systemSourceOf } from './run-facts.js';

/** No specification bounds the length of an election, so a cluster that stays without a leader gets only a note. */
export function noteLeaderlessClusters(history: History): Obligation[] {
  return findLeaderlessPeriods(history).map((period) => {
    const cluster = period.cluster || 'the cluster';
    return obligate('election', `${cluster} elects a leader`, systemSourceOf(history), false).note(
      `${cluster} ${describePeriod(period)}${describeBallots(period)}`,
      { group: 'a healthy majority stayed without a leader', cause: 'defect' },
    );
  });
}

function describePeriod({ start, duration, healthy, timeout }: LeaderlessPeriod): string {
  const share = formatWait(healthy) === formatWait(duration) ? '' : ` for ${formatWait(healthy)} of that time`;
  const timeouts = timeout === undefined ? '' : ` That is ${Math.floor(healthy / timeout)} times its election timeout.`;
  return `had no leader for ${formatWait(duration)}, starting at ${formatWait(start)}, although a majority was running and connected${share}.${timeouts}`;
}

/** Reports add the final period. */
function describeBallots({ ballots }: LeaderlessPeriod): string {
  if (ballots === 0) return ' No ballot failed, so the nodes waited that long to start an election';
  return ballots === 1 ? ' 1 ballot elected nobody' : ` ${ballots} ballots in a row elected nobody`;
}
