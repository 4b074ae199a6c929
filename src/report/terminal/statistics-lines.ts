import { memberExecutablesOf } from '../../../checkers/evidence/members/member-events.js';
import { formatAccount } from '../../history/account-names.js';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import { formatThousands, pluralize } from '../../support/text/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { formatElapsed } from '../format.js';
import { computeHistoryStatistics } from '../statistics.js';
import { type TextLayout, wrapText } from './layout.js';
import { formatMaelstromSummary } from './maelstrom-summary.js';
import { formatMigrationSummary } from './migration-summary.js';

const TRUSTED_IDENTITIES_NOTE = 'external broker: the identity of message senders was not enforced';

/** Formats the counts of operations, messages, faults and events. */
export function formatStatistics(history: History, layout: TextLayout): string[] {
  const stats = computeHistoryStatistics(history);
  const outcomes = Object.entries(stats.outcomes).map(([name, n]) => `${formatThousands(n)} ${escapeTerminal(name)}`);
  const undelivered = [
    stats.held > 0 && `${stats.held} held back`,
    stats.lost > 0 && `${stats.lost} lost`,
    stats.malformed > 0 && `${stats.malformed} malformed`,
  ].filter((part) => part !== false);
  const faultCounts = [
    stats.faults > 0 && pluralize(stats.faults, 'fault'),
    stats.crashes > 0 && pluralize(stats.crashes, 'crash', 'crashes'),
  ].filter((part) => part !== false);
  const end = history.ending === 'torn' ? 'the history is truncated' : stats.settled === false ? 'did not settle' : '';
  // Handwritten and imported logs have no real timestamps.
  const span = history.header.host === 'import' ? '' : ` in ${formatElapsed(stats.duration)}`;
  const events = `${pluralize(stats.events, 'event')}${span}`;
  const messages = `${pluralize(stats.messages, 'message')}${undelivered.length > 0 ? ` (${undelivered.join(', ')})` : ''}`;
  const formatRange = (range: string) =>
    range
      .split('..')
      .map((end) => formatAccount(history, end))
      .join('..');
  const clusters = Object.entries(history.header.groups ?? {}).map(
    ([name, { nodes, accounts }]) =>
      `${name} (${nodes.join(', ')}) holds accounts ${accounts.slice(0, 3).map(formatRange).join(', ')}${accounts.length > 3 ? ' and more' : ''}`,
  );
  const executables = memberExecutablesOf(history);
  const lines = [
    ...(executables.length === 0 ? [] : [escapeTerminal(`members ran: ${executables.join(', ')}`)]),
    ...(clusters.length === 0 ? [] : [escapeTerminal(clusters.join('; '))]),
    `${pluralize(stats.operations, 'operation')}${outcomes.length > 0 ? `: ${outcomes.join(', ')}` : ''}`,
    ...formatMigrationSummary(history).map((line) => escapeTerminal(line)),
    ...(history.header.nodes.length === 0 || !traitsOf(history.header.spec).recordsPeerMessages
      ? []
      : [`${messages}, ${pluralize(stats.localEvents, 'local event')}`]),
    [...faultCounts, events, end].filter((part) => part !== '').join(', '),
    ...formatMaelstromSummary(history).map((line) => escapeTerminal(line)),
    ...(history.header.identities === 'trusted' && history.header.host === 'nats' ? [TRUSTED_IDENTITIES_NOTE] : []),
  ];
  return lines.flatMap((line) => wrapText('  ', 4, line, layout, 2));
}
