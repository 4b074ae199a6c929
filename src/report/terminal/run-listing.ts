import type { CapturedTraffic } from '../../history/exchange.js';
import type { History } from '../../history/history.js';
import { displayWidth, padToWidth, truncateToWidth } from '../../support/text/display-width.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { formatExchange, nameMachine } from '../exchange-text.js';
import { findExplainerJob } from '../explainer.js';
import { labelEvent } from '../explanation/event-label.js';
import { faultSpansOf } from '../explanation/faults.js';
import { participantAt } from '../explanation/messages.js';
import { formatTimestamp } from '../format.js';
import { cleanLogLine, LOG_ROUNDING_NS, type NodeLog } from '../node-log.js';
import type { EventFilter } from './event-list.js';
import type { TextLayout } from './layout.js';

interface ListedLine {
  time: number;
  subject: string;
  text: string;
}

/** What to list. `events` selects the time from the first of them to the last. */
export interface RunListing extends Pick<EventFilter, 'events' | 'node'> {
  logs: readonly NodeLog[];
  traffic: CapturedTraffic | undefined;
}

/** Formats log lines, exchanges and the faults among them in the order of time. A verbose layout includes routine exchanges. */
export function* formatRunListing(history: History, { logs, traffic, events, node }: RunListing, layout: TextLayout) {
  const from = history.time[events?.[0] ?? -1] ?? -Infinity;
  const to = history.time[events?.[1] ?? -1] ?? Infinity;
  const isInRange = ({ time }: ListedLine) => time >= from - LOG_ROUNDING_NS && time <= to + LOG_ROUNDING_NS;
  const { exchanges = [], omitted = 0 } = traffic ?? {};
  const routine = layout.isVerbose ? undefined : findExplainerJob(history, 'traffic')?.findRoutine(exchanges);
  const listed = exchanges
    .flatMap((exchange, index) => {
      const ends = [exchange.from, exchange.to].map(nameMachine);
      const line = { time: exchange.start, subject: ends.join(' → '), text: formatExchange(exchange), index };
      return node === undefined || ends.includes(node) ? line : [];
    })
    .filter(isInRange);
  const shown = listed.filter(({ index }) => !routine?.has(index));
  const printed = logs
    .flatMap((log) => listLogLines(history, log))
    .filter(({ subject }) => node === undefined || subject === node);
  const lines = [...shown, ...printed, ...listFaults(history)].filter(isInRange).sort((a, b) => a.time - b.time || 0);
  const width = lines.reduce((max, { subject }) => Math.max(max, displayWidth(escapeTerminal(subject))), 0);
  for (const { time, subject, text } of lines) {
    const stamp = Number.isFinite(time) ? formatTimestamp(time) : '';
    const line = `${stamp.padStart(13)}  ${padToWidth(escapeTerminal(subject), width)}  ${text}`;
    const fitted = layout.isTerminal && !layout.isVerbose ? truncateToWidth(line, layout.width) : line;
    yield subject === 'fault' ? layout.palette.warning(fitted) : fitted;
  }
  const hidden = listed.length - shown.length;
  if (hidden > 0)
    yield layout.palette.dim(`--verbose adds ${pluralize(hidden, 'exchange')} of handshakes and idle polls.`);
  if (omitted > 0)
    yield layout.palette.dim(
      `The capture lacks ${pluralize(omitted, 'exchange')}: it reached its size limit, or its file is damaged.`,
    );
}

/** A line without a time stays behind its predecessor. */
function listLogLines({ processes }: History, { member, process, read }: NodeLog): ListedLine[] {
  const { lines, times } = read();
  const subject = member ?? processes[process]!.participant;
  let time = -Infinity;
  return lines.map((line, i) => {
    time = times[i] ?? time;
    return { time, subject, text: cleanLogLine(line) };
  });
}

function listFaults(history: History): ListedLine[] {
  return faultSpansOf(history).flatMap(({ name, begin, end }) =>
    [begin, end].filter(Number.isFinite).map((row) => ({
      time: history.time[row]!,
      subject: 'fault',
      text: `${name === 'down' ? `${escapeTerminal(participantAt(history, row) ?? '')} ` : ''}${labelEvent(history, row)}`,
    })),
  );
}
