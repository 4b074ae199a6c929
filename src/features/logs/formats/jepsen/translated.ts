import type { History } from '../../../../history/history.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { setTransactions } from '../../../../history/transactions/from-history.js';
import { TX_OUTCOME } from '../../../../history/transactions/model.js';
import { createTokenTable } from '../../../../history/transactions/tokens.js';
import { ednMapToObject } from '../edn/to-js.js';
import { assembleImportedHistory } from '../imported-events.js';
import { readClientOperations } from './clients.js';
import { displayedFields, functionNameOf, type OperationMap } from './operation-map.js';
import { countSkippedOperation, reportSkippedOperations, type SkippedOperations } from './skipped-operations.js';

type Fields = Record<string, unknown>;

/** One client operation with plain JavaScript values. */
export interface PlainOperation {
  /** Identifies the incarnation of the client. */
  session: number;
  /** The byte offset of the invoke. */
  at: number;
  /** The operation map of the invoke, and that of the completion if it is `:ok`. */
  invoke: Fields;
  ok: Fields | undefined;
}

/** A workload whose checker reads the bodies of events, as it does in a run. */
export interface TranslatedWorkload {
  name: string;
  checker: string;
  /** The names of the operations to translate. Others are skipped with a warning, unless they are `ignored`. */
  functions: readonly string[];
  ignored?: readonly string[];
  /** Returns the bodies that a run would record. It is called in the order of completion. Throws LogFormatError. */
  translate(operation: PlainOperation): { request: Fields; result?: Fields };
}

/** Reads a Jepsen log, and gives its events the bodies of Touchstone's own operations. Throws LogFormatError. */
export function readTranslatedLog(source: LogSource, isJson: boolean, workload: TranslatedWorkload): History {
  const tokens = createTokenTable();
  const skipped: SkippedOperations = new Map();
  const buffer = Buffer.from(source.bytes.buffer, source.bytes.byteOffset, source.size);
  const bodies = new Map<number, Fields>();

  function isIncluded(op: OperationMap): boolean {
    const name = functionNameOf(tokens, op.f);
    if (workload.functions.includes(name)) return true;
    if (!workload.ignored?.includes(name)) countSkippedOperation(skipped, op);
    return false;
  }

  const events = readClientOperations(
    source,
    isJson,
    tokens,
    isIncluded,
    (client, outcome, end, _, { start, length }) => {
      const parse = (row: number) =>
        ednMapToObject(buffer.toString('utf8', start[row], start[row]! + length[row]!), isJson);
      const invoke = { ...parse(client.openInvoke), f: functionNameOf(tokens, client.f) };
      const ok = outcome === TX_OUTCOME.ok ? parse(end) : undefined;
      const { request, result } = workload.translate({ session: client.process, at: client.at, invoke, ok });
      bodies.set(client.openInvoke, request);
      if (ok !== undefined) bodies.set(end, result ?? {});
    },
  );
  const history = assembleImportedHistory(events, {
    header: {
      run: source.name,
      system: `jepsen ${workload.name}`,
      checks: [{ name: workload.checker, options: {}, named: true }],
    },
    bytes: source.bytes,
    body: (row, text) => ({ ...(bodies.get(row) ?? displayedFields(ednMapToObject(text, isJson))) }),
  });
  setTransactions(history, { unsupported: 'the operations of this workload are not transactions' });
  reportSkippedOperations(history, skipped, source, isJson, tokens, `${workload.name} operations`);
  return history;
}
