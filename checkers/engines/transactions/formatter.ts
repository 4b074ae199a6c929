import { harnessOf } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { MICRO_OP, type Transactions, TX_OUTCOME, UNKNOWN_VERSION } from '../../../src/history/transactions/model.js';
import { importedWorkloadLogOf } from '../../../src/history/workload-log.js';
import { findFirstIndex } from '../../../src/support/numbers.js';
import { askedNodeOf } from '../../evidence/members/asked-members.js';

const MAX_ELEMENTS = 4;

/** Puts transactions and their micro-operations into words, in the terms of the log's data model. */
export interface TransactionFormatter {
  name(transaction: number): string;
  /** The transaction of a micro-operation. */
  transactionOf(operation: number): number;
  /** The bare key, and the key as a noun phrase: "key 2" for a number, which could be taken for a value. */
  key(operation: number): string;
  subject(operation: number): string;
  isRead(operation: number): boolean;
  /** Describes a micro-operation in the past tense, for summaries: "appended 2 to x". */
  action(operation: number): string;
  /** Describes a micro-operation in the present tense, for steps: "appends 2 to x". A long list is cut around `focus`, a version. */
  stepAction(operation: number, focus?: number): string;
  /** Like `stepAction`, but also correct for a read whose result is unknown. */
  brief(operation: number): string;
  /** The event that represents a transaction: its result if it is `ok`, otherwise its invocation. */
  row(transaction: number): number;
}

export function createTransactionFormatter(history: History, transactions: Transactions): TransactionFormatter {
  const { count, first, invoked, completed, outcome, micro, key, version, list, lists, model } = transactions;
  const value = (v: number) => transactions.valueName(v);
  /** Each element of a set is checked as a register of its own. */
  const isSet = importedWorkloadLogOf(history)?.kind === 'set';

  function subject(op: number): string {
    const name = transactions.keyName(key[op]!);
    if (isSet) return `element ${name}`;
    if (!/^-?\d+$/.test(name)) return name;
    return `${Object.hasOwn(history.header.accounts, name) ? 'account' : 'key'} ${name}`;
  }

  function formatList(op: number, focus = -1): string {
    const elements = lists!.subarray(list![op]!, list![op + 1]!);
    if (elements.length <= MAX_ELEMENTS + 1) return Array.from(elements, value).join(', ');
    const at = elements.indexOf(focus);
    const start = Math.max(0, Math.min(at < 0 ? Infinity : at - 1, elements.length - MAX_ELEMENTS));
    const shown = Array.from(elements.subarray(start, start + MAX_ELEMENTS), value);
    return [...(start > 0 ? ['...'] : []), ...shown, ...(start + MAX_ELEMENTS < elements.length ? ['...'] : [])].join(
      ', ',
    );
  }

  function transactionOf(operation: number): number {
    return findFirstIndex(count, (transaction) => first[transaction]! > operation) - 1;
  }

  function formatObject(op: number, focus?: number): string {
    const k = subject(op);
    if (isSet) return k;
    const v = version[op]!;
    const isRead = micro[op] === MICRO_OP.read;
    if (v < 0 && !isRead) return k;
    if (v < 0) return model === 'append' ? `${k} as an empty list` : `the initial value of ${k}`;
    if (model === 'versioned') return `version ${value(v)} of ${k}`;
    if (model === 'register') return `${k} = ${value(v)}`;
    if (!isRead) return `${value(v)} to ${k}`;
    return `${k} as [${formatList(op, focus)}]`;
  }

  function verbOf(op: number): { past: string; present: string } {
    if (isSet && micro[op] === MICRO_OP.write) return { past: 'added', present: 'adds' };
    if (isSet) return version[op]! < 0 ? { past: 'missed', present: 'misses' } : { past: 'saw', present: 'sees' };
    if (micro[op] === MICRO_OP.read) return { past: 'read', present: 'reads' };
    if (model === 'append' && version[op]! >= 0) return { past: 'appended', present: 'appends' };
    return { past: 'wrote', present: 'writes' };
  }

  return {
    transactionOf,
    name(t) {
      const row = invoked[t]! >= 0 ? invoked[t]! : completed[t]!;
      const process = history.process[row];
      const { participant = '' } = process === undefined || process < 0 ? {} : history.processes[process]!;
      if (participant === harnessOf(history.header)) return `the final read at ${askedNodeOf(history, row)}`;
      const operation = history.seq[row] ?? -1;
      if (isSet)
        return micro[first[t]!] === MICRO_OP.write && first[t]! < first[t + 1]!
          ? `${participant}'s add of ${transactions.keyName(key[first[t]!]!)}`
          : `${participant}'s read (operation ${operation})`;
      return operation >= 0 && participant !== '' ? `${participant}'s transaction ${operation}` : `transaction ${t}`;
    },
    key: (op) => transactions.keyName(key[op]!),
    subject,
    isRead: (op) => micro[op] === MICRO_OP.read,
    action: (op) => `${verbOf(op).past} ${formatObject(op)}`,
    stepAction: (op, focus) => `${verbOf(op).present} ${formatObject(op, focus)}`,
    brief: (op) => `${verbOf(op).present} ${version[op] === UNKNOWN_VERSION ? subject(op) : formatObject(op)}`,
    row: (t) => (outcome[t] === TX_OUTCOME.ok || invoked[t]! < 0 ? completed[t]! : invoked[t]!),
  };
}
