import { minimalHeader } from '../../../src/history/io/hand-written.js';
import type { HistorySink } from '../../../src/history/recorder.js';
import { recordHistoryTo } from '../record-history.js';
import { type GeneratorPlan, generateLogEvents } from './generate.js';
import type { DataModel, GeneratedMicroOp } from './log.js';

/** Streams a generated log to `sink` as a sealed Touchstone history. Returns the number of events. */
export function writeGeneratedHistory(plan: GeneratorPlan, sink: HistorySink): number {
  const clients = Array.from({ length: plan.clients + 1 }, (_, at) => `c${at + 1}`);
  const header = { ...minimalHeader(), run: `${plan.profile}-${plan.seed}`, seed: plan.seed, clients };
  return recordHistoryTo(sink, header, (recorder) =>
    generateLogEvents(plan, ({ kind, client, incarnation, number, operations }) => {
      const doField = kind === 'invoke' ? '"do":"txn",' : '';
      const hasBody = kind === 'invoke' || kind === 'ok';
      const body = hasBody ? `{${doField}"ops":${formatOperations(operations, plan.model)}}` : undefined;
      recorder.record({ v: 'client', k: kind, node: clients[client]!, life: incarnation, op: number, body });
    }),
  );
}

function formatOperations(operations: readonly GeneratedMicroOp[], model: DataModel): string {
  return `[${operations.map((operation) => formatMicroOp(operation, model)).join(',')}]`;
}

function formatMicroOp({ isWrite, key, value, list, replaced }: GeneratedMicroOp, model: DataModel): string {
  if (!isWrite) return `["r",${key},${list === undefined ? (value ?? null) : `[${list.join(',')}]`}]`;
  if (model === 'append') return `["append",${key},${value}]`;
  if (model === 'register') return `["w",${key},${value}]`;
  return value === undefined ? `["w",${key}]` : `["w",${key},${value},${replaced ?? null}]`;
}
