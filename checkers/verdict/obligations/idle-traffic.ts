/**
 * Where a system does not declare its messages, a run ends without waiting for them, often before a flood has reached its limit.
 * Nodes that answer each other for ever look like a token ring or like frequent heartbeats, so they get only a note.
 */

import type { History } from '../../../src/history/history.js';
import { joinWithAnd } from '../../../src/support/text/format-text.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { formatWait } from '../../diagnosis/gave-up.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { systemSourceOf } from './run-facts.js';

/** The note looks at this many ns before the system counted as settled. */
const WINDOW = 200e6;
/** The messages on one channel in that time. A timer rarely sends one every 4 ms. */
const MIN_MESSAGES = 50;

export function noteIdleTraffic(history: History): Obligation[] {
  const { header, time, ref, types, type } = history;
  const { settled } = runMilestonesOf(history);
  if (settled < 0) return [];
  const nodes = new Set(header.nodes);
  const isLate = (row: number) => row < settled && time[row] >= time[settled] - WINDOW;
  if (rowsOfKind(history, 'client', 'invoke').some(isLate)) return [];
  const channelOf = (row: number) => [nodeAt(history, ref[row]), nodeAt(history, row)];
  const deliveries = [...rowsOfKind(history, 'relay', 'deliver').filter(isLate)].filter((row) =>
    channelOf(row).every((name) => nodes.has(name)),
  );
  const channels = [...Map.groupBy(deliveries, (row) => channelOf(row).join(' ')).values()];
  const [busiest = []] = channels.sort((a, b) => b.length - a.length);
  if (busiest.length < MIN_MESSAGES) return [];
  const names = [...new Set(busiest.map((row) => types[type[ref[row]]]))];
  if (names.every((name) => header.spec.background.includes(name))) return [];
  const [from, to] = channelOf(busiest[0]);
  const quoted = joinWithAnd(names.slice(0, 3).map((name) => JSON.stringify(name)));
  const group = 'the nodes kept sending without a pause after the last request';
  const why = `${group}: ${from} sent ${to} ${busiest.length} messages in ${formatWait(WINDOW)}, of type ${quoted}. Unless these are heartbeats or a token, look for a message that is answered or forwarded every time that it arrives`;
  return [obligate('workload', 'the nodes become idle', systemSourceOf(history), false).note(why, { group })];
}
