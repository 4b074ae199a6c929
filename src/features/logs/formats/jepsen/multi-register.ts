import { type Call, type CallLog, type RegisterAccess, setCallLog } from '../../../../history/call-log.js';
import type { History } from '../../../../history/history.js';
import type { JepsenOptions } from '../../../../history/logs/options.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { setTransactions } from '../../../../history/transactions/from-history.js';
import { readStartValue } from '../start-value.js';
import { collectCalls } from './calls.js';
import { interpretLog } from './interpret.js';
import { readJepsenTransactions } from './transactions.js';

/**
 * Reads register transactions that may write a value more than once. The history always has a call log. It also has
 * transactions, unless a value is repeated or the options contradict Elle's conventions. Throws LogFormatError.
 */
export function readJepsenMultiRegister(source: LogSource, isJson: boolean, options: JepsenOptions): History {
  const history = readJepsenTransactions(source, isJson, 'register', options, { allowsRepeats: true });
  if (options.initial !== undefined || options.nilReads === 'ignore')
    setTransactions(history, { unsupported: 'the log was read with --initial or --nil-reads ignore' });
  const calls = collectCalls(history).flatMap(toRegisterCall);
  const reads = calls.flatMap(accessesOf).filter(([action]) => action === 'r');
  const nilReads = reads.filter(isNilRead).length;
  const log = interpretLog<CallLog, unknown>(history, options, {
    nilReads,
    hasOtherResults: reads.length > nilReads,
    parseValue: readStartValue,
    build: (start, keepsNilReads) => ({ start, calls: keepsNilReads ? calls : calls.map(withoutNilReads) }),
  });
  setCallLog(history, () => log);
  return history;
}

/** Sets `input` to the accesses that the call is known to make if it takes effect. A failed call has none. */
function toRegisterCall(call: Call): Call[] {
  if (call.outcome === 'fail') return [];
  const microOps = ((call.outcome === 'ok' ? call.output : call.input) ?? []) as unknown[][];
  const accesses = microOps.flatMap((microOp): RegisterAccess[] => {
    const [name, key, value] = microOp;
    if (/^:?w/.test(String(name))) return [['w', key, value]];
    return call.outcome === 'ok' && microOp.length > 2 ? [['r', key, value]] : [];
  });
  return [{ ...call, input: accesses }];
}

const accessesOf = ({ input }: Call) => input as RegisterAccess[];
const isNilRead = ([action, , value]: RegisterAccess): boolean => action === 'r' && value === null;

function withoutNilReads(call: Call): Call {
  return { ...call, input: accessesOf(call).filter((access) => !isNilRead(access)) };
}
