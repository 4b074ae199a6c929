import { type Call, setCallLog } from '../../../../history/call-log.js';
import type { History } from '../../../../history/history.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { setTransactions } from '../../../../history/transactions/from-history.js';
import { createTokenTable } from '../../../../history/transactions/tokens.js';
import { ednMapToObject } from '../edn/to-js.js';
import { assembleImportedHistory, IMPORTED_KIND } from '../imported-events.js';
import { readClientOperations } from './clients.js';
import { displayedFields } from './operation-map.js';

/** Reads every client operation, whatever its name and value. Throws LogFormatError. */
export function readJepsenCalls(source: LogSource, isJson: boolean): History {
  const events = readClientOperations(
    source,
    isJson,
    createTokenTable(),
    () => true,
    () => {},
  );
  const history = assembleImportedHistory(events, {
    header: { run: source.name, system: 'jepsen', checks: [{ name: 'linearizability', options: {}, named: true }] },
    bytes: source.bytes,
    body: (_, text) => displayedFields(ednMapToObject(text, isJson)),
  });
  setTransactions(history, { unsupported: 'the log was read for a linearizability model' });
  setCallLog(history, () => ({ calls: collectCalls(history), start: { is: 'known', value: null } }));
  return history;
}

/** Pairs the invokes and completions of an imported Jepsen history. */
export function collectCalls(history: History): Call[] {
  const calls = new Map<number, Call>();
  for (let event = 0; event < history.length; event++) {
    const kind = history.kind[event];
    if (kind === IMPORTED_KIND.info) continue;
    const { f, key, value = null } = history.body(event);
    if (kind === IMPORTED_KIND.invoke) {
      calls.set(event, {
        process: history.processes[history.process[event]!]!.participant,
        f: String(f ?? ''),
        ...(key !== undefined && { key }),
        input: value,
        output: undefined,
        outcome: 'info',
        invoke: event,
        end: -1,
      });
    } else {
      const call = calls.get(history.ref[event]!)!;
      call.output = value;
      call.outcome = kind === IMPORTED_KIND.ok ? 'ok' : 'fail';
      call.end = event;
    }
  }
  return [...calls.values()];
}
