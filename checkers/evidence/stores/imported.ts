import type { History } from '../../../src/history/history.js';
import { OBJECT_OP, type ObjectLog } from '../../../src/history/object-log.js';
import { MICRO_OP, type Transactions, TX_OUTCOME, UNKNOWN_VERSION } from '../../../src/history/transactions/model.js';
import { createTokenTable } from '../../../src/history/transactions/tokens.js';
import type { WorkloadLog } from '../../../src/history/workload-log.js';
import { ACCESS, createStoreDraft, type StoreLog } from './log.js';

/** Converts a log of registers or maps. */
export function convertObjectLog({ process }: History, log: ObjectLog): StoreLog {
  const { count, operation, keys, object, value, newValue, invoke, end, start } = log;
  const draft = createStoreDraft(log.tokens);
  for (let i = 0; i < count; i++) {
    if (operation[i] === OBJECT_OP['failed-cas']) continue;
    const key = keys[object[i]];
    draft.begin(process[invoke[i]], invoke[i], end[i]);
    if (operation[i] === OBJECT_OP.write) draft.access(ACCESS.write, key, value[i]);
    else draft.access(operation[i] === OBJECT_OP.append ? ACCESS.append : ACCESS.read, key, value[i]);
    if (operation[i] === OBJECT_OP.cas) draft.access(ACCESS.write, key, newValue[i]);
  }
  return draft.done({ hasRealTime: true, start: start.is === 'free' ? 'free' : start.value });
}

export function convertSetLog({ process }: History, { operations, tokens, isPreloaded }: WorkloadLog): StoreLog {
  const draft = createStoreDraft(tokens);
  for (const { f, outcome, invoke, end, key, value, elements } of operations) {
    if (f === 'add' && outcome === 'fail') draft.noteFailedWrite(key, value, end);
    else if (f === 'add' || elements !== undefined) {
      draft.begin(process[invoke], invoke, outcome === 'ok' ? end : -1);
      if (elements === undefined) draft.access(ACCESS.add, key, value);
      else draft.setElements(draft.access(ACCESS.read, key, Number.NaN), elements);
    }
  }
  return draft.done({ hasRealTime: true, start: isPreloaded ? 'free' : Number.NaN });
}

/** The numbers of keys and versions serve as tokens. */
export function convertTransactionLog(log: Transactions): StoreLog {
  const { count, outcome, session, invoked, completed, first, micro, key, version, list, lists } = log;
  const draft = createStoreDraft(createTokenTable());
  const update = log.model === 'append' ? ACCESS.append : ACCESS.write;
  for (let t = 0; t < count; t++) {
    const hasFailed = outcome[t] === TX_OUTCOME.fail;
    const isOk = outcome[t] === TX_OUTCOME.ok;
    if (!hasFailed) draft.begin(session[t], invoked[t], isOk ? Math.max(completed[t], invoked[t]) : -1);
    for (let op = first[t]; op < first[t + 1]; op++) {
      if (version[op] === UNKNOWN_VERSION) continue;
      const value = version[op] < 0 ? Number.NaN : version[op];
      if (micro[op] === MICRO_OP.write) {
        if (hasFailed) draft.noteFailedWrite(key[op], value, completed[t]);
        else draft.access(update, key[op], value);
      } else if (isOk && list === undefined) draft.access(ACCESS.read, key[op], value);
      else if (isOk)
        draft.setElements(draft.access(ACCESS.read, key[op], Number.NaN), [
          ...lists!.subarray(list![op], list![op + 1]),
        ]);
    }
  }
  // A write with an unknown outcome does not report its version, so a read of that version seems to have no write.
  const start = log.model === 'versioned' ? 'free' : Number.NaN;
  return draft.done({ hasRealTime: log.hasRealTime, start }, { key: log.keyName, value: log.valueName });
}
