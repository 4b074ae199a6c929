import type { History } from '../../history.js';
import type { JepsenOptions } from '../options.js';
import { type LogSource, toHistoryError } from '../source.js';
import { chooseWorkload } from './detect-workload.js';
import { JEPSEN_WORKLOADS } from './workloads.js';

/**
 * Reads a history from Jepsen, Elle or Maelstrom, in EDN or JSON. It is a sequence of operation maps such as
 * `{:process 0, :type :invoke, :f :txn, :value [...], :index 0, :time 0}`, optionally enclosed in a vector or list.
 *
 * Nemesis operations are ignored. Client operations from other workloads are skipped with a warning. Throws
 * HistoryError.
 */
export function readJepsen(source: LogSource, isJson: boolean, options: JepsenOptions = {}): History {
  try {
    return JEPSEN_WORKLOADS[chooseWorkload(source, isJson, options.workload)]!(source, isJson, options);
  } catch (error) {
    throw toHistoryError(error, source);
  }
}
