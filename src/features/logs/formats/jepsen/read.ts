import type { History } from '../../../../history/history.js';
import type { JepsenOptions } from '../../../../history/logs/options.js';
import { type LogSource, toHistoryError } from '../../../../history/logs/source.js';
import { type NemesisEntry, setNemesisLog } from '../../../../history/nemesis-log.js';
import { createTokenTable } from '../../../../history/transactions/tokens.js';
import { findFirstIndex } from '../../../../support/numbers.js';
import { createEdnLexer } from '../edn/lexer.js';
import { ednMapToObject } from '../edn/to-js.js';
import { isNemesis } from './clients.js';
import { chooseWorkload } from './detect-workload.js';
import { createOperationMap, functionNameOf, readNextOperation } from './operation-map.js';
import { JEPSEN_WORKLOADS } from './workloads.js';

/**
 * Reads a history from Jepsen, Elle or Maelstrom, in EDN or JSON. It is a sequence of operation maps such as
 * `{:process 0, :type :invoke, :f :txn, :value [...], :index 0, :time 0}`, optionally enclosed in a vector or list.
 *
 * Nemesis operations get no events. Client operations from other workloads are skipped with a warning. Throws
 * HistoryError.
 */
export function readJepsen(source: LogSource, isJson: boolean, options: JepsenOptions = {}): History {
  try {
    const history = JEPSEN_WORKLOADS[chooseWorkload(source, isJson, options.workload)]!(source, isJson, options);
    setNemesisLog(history, () => readNemesisLog(source, isJson, history));
    return history;
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

function readNemesisLog({ bytes, size }: LogSource, isJson: boolean, history: History): NemesisEntry[] {
  if (!bytes.includes('nemesis')) return [];
  const tokens = createTokenTable();
  const lexer = createEdnLexer(bytes, size, isJson, tokens);
  const op = createOperationMap();
  const entries: NemesisEntry[] = [];
  while (readNextOperation(lexer, op)) {
    if (Number.isInteger(op.process) || !isNemesis(op, tokens)) continue;
    const { value } = ednMapToObject(bytes.toString('utf8', op.start, op.end), isJson);
    const row = findFirstIndex(history.length, (event) => history.bodyStart(event) > op.start);
    entries.push({ f: functionNameOf(tokens, op.f), value, row, time: op.time });
  }
  return entries;
}
