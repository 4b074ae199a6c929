import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { ensureListingStandsAlone, printAboutHistory, type ShowFlags, showLayout } from '../../../cli/commands/show.js';
import type { CliConsole } from '../../../cli/console.js';
import { escapeTerminal, stringifySafely } from '../../../report/escape.js';
import { computeNodeCounters } from './node-counters.js';
import { formatNodeCounters } from './table.js';

export interface CounterFlags extends ShowFlags {
  counters?: boolean;
  json?: boolean;
}

/** `touchstone show --counters`. */
export function showCounters(file: string, flags: CounterFlags, console: CliConsole): Promise<number> {
  const { node, json } = flags;
  if (!flags.counters)
    throw new UsageError('--json requires --counters. For the verdicts as JSON, use "check --json".');
  if ((flags.events ?? flags.txn ?? flags.violation) !== undefined)
    throw new UsageError('--counters cannot be combined with --events, --txn or --violation.');
  ensureListingStandsAlone(flags, flags.counters);
  return printAboutHistory(file, flags, console, (history) => {
    const { nodes } = history.header;
    if (nodes.length === 0) throw new UsageError('this history names no nodes, so it has no counters.');
    if (node !== undefined && !nodes.includes(node)) throw unknownValueError('node', node, nodes);
    const counters = computeNodeCounters(history).filter((one) => node === undefined || one.node === node);
    if (json) return [stringifySafely({ counters }, 2)];
    return formatNodeCounters(counters, showLayout(console).width).map(escapeTerminal);
  });
}
