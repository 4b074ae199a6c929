import { integerIn, keyedRandom, randomSequence } from '../../../src/node-api/random.js';

export interface ObjectLogPlan {
  kind: 'unique' | 'register' | 'map' | 'bank';
  clients: number;
  operations: number;
  /** The fraction of writes that time out. */
  infoRate: number;
  /** Extra flags for `touchstone check`. */
  flags: readonly string[];
}

export const OBJECT_LOG_PLANS: Readonly<Record<string, ObjectLogPlan>> = {
  'a million operations on a register with unique values': createPlan('unique', 10, 1_000_000, 0.0001),
  'ten clients on a map of ten strings': createPlan('map', 10, 5000, 0),
  'a register with five values and 5% timeouts': createPlan('register', 5, 5000, 0.05),
  'a bank with transfers and reads': { ...createPlan('bank', 8, 5000, 0), flags: ['--model', 'bank'] },
};

function createPlan(kind: ObjectLogPlan['kind'], clients: number, operations: number, infoRate: number): ObjectLogPlan {
  return { kind, clients, operations, infoRate, flags: [] };
}

const ACCOUNTS = 8;

/** An operation in progress. `result` is set once it has taken effect. */
interface PendingOperation {
  f: string;
  key?: string;
  value: unknown;
  result?: { type: 'ok' | 'fail'; value: unknown };
}

/**
 * Writes a linearizable log of concurrent clients, one JSON object per line. If `isWrong` is set, one read near the end
 * returns a wrong value, and the function returns that value as JSON.
 */
export function writeObjectLog(
  { kind, clients, operations, infoRate, isWrong }: ObjectLogPlan & { isWrong: boolean },
  write: (text: string) => void,
) {
  const random = randomSequence(keyedRandom(7, kind, 'linearizability'));
  const upTo = (max: number) => integerIn(random(), 0, max);
  const object = createObject(kind, upTo);
  const pending: (PendingOperation | undefined)[] = Array.from({ length: clients });
  const processIds = pending.map((_, i) => i);
  let text = '';
  const writeLine = (process: number, type: string, { f, key }: PendingOperation, value: unknown) => {
    text += `${JSON.stringify({ process, type, f, ...(key !== undefined && { key }), value })}\n`;
    if (text.length > 2 ** 20) {
      write(text);
      text = '';
    }
  };
  let [begun, ended, next] = [0, 0, clients];
  let planted: string | undefined;
  while (ended < operations) {
    const c = upTo(clients - 1);
    const operation = pending[c];
    if (operation === undefined) {
      if (begun++ >= operations) continue;
      pending[c] = object.nextRequest(c);
      writeLine(processIds[c]!, 'invoke', pending[c], pending[c].value);
    } else if (operation.result === undefined) {
      operation.result = object.apply(operation);
      const isRead = operation.f === 'read' || operation.f === 'get';
      if (!isWrong || planted !== undefined || ended < operations - 20 || !isRead) continue;
      operation.result.value = object.corrupt(operation.result.value);
      planted = JSON.stringify(operation.result.value);
    } else {
      ended++;
      pending[c] = undefined;
      const isIndeterminate = operation.f !== 'read' && operation.f !== 'get' && random() < infoRate;
      writeLine(
        processIds[c]!,
        isIndeterminate ? 'info' : operation.result.type,
        operation,
        isIndeterminate ? operation.value : operation.result.value,
      );
      if (isIndeterminate) processIds[c] = next++;
    }
  }
  write(text);
  return planted;
}

interface SequentialObject {
  nextRequest(client: number): PendingOperation;
  apply(pending: PendingOperation): { type: 'ok' | 'fail'; value: unknown };
  corrupt(value: unknown): unknown;
}

function createObject(kind: ObjectLogPlan['kind'], upTo: (max: number) => number): SequentialObject {
  let written = 0;
  if (kind === 'bank') {
    const balances = Array.from({ length: ACCOUNTS }, () => 10);
    return {
      nextRequest: () => (upTo(1) === 0 ? { f: 'read', value: null } : transfer()),
      apply({ f, value }) {
        if (f === 'read') return { type: 'ok', value: { ...balances } };
        const { from, to, amount } = value as { from: number; to: number; amount: number };
        if (balances[from]! < amount) return { type: 'fail', value };
        balances[from]! -= amount;
        balances[to]! += amount;
        return { type: 'ok', value };
      },
      corrupt: (value) => {
        const balancesRead = value as Record<string, number>;
        return { ...balancesRead, 0: balancesRead[0]! + 1, 1: balancesRead[1]! - 1 };
      },
    };
  }
  const values = new Map<string, unknown>();
  return {
    nextRequest(client) {
      const chance = upTo(9);
      if (kind === 'map') {
        const key = String(upTo(9));
        const f = chance < 5 ? 'get' : chance < 6 ? 'put' : 'append';
        return { f, key, value: f === 'get' ? null : `x ${client} ${++written} y` };
      }
      if (chance < 4) return { f: 'read', value: null };
      if (kind === 'unique') return { f: 'write', value: ++written };
      return chance < 7 ? { f: 'write', value: upTo(4) } : { f: 'cas', value: [upTo(4), upTo(4)] };
    },
    apply({ f, key = '', value }) {
      const current = values.get(key) ?? (kind === 'map' ? '' : null);
      if (f === 'read' || f === 'get') return { type: 'ok', value: current };
      const [expected, replacement] = f === 'cas' ? (value as unknown[]) : [current, value];
      if (expected !== current) return { type: 'fail', value };
      values.set(key, f === 'append' ? `${current}${replacement}` : replacement);
      return { type: 'ok', value };
    },
    // Any of the five values could come from an indeterminate write, so that register returns a sixth.
    corrupt: (value) => (kind === 'map' ? `${value}?` : kind === 'unique' ? Math.max(1, Number(value) - 400) : 5),
  };

  function transfer(): PendingOperation {
    const from = upTo(ACCOUNTS - 1);
    return { f: 'transfer', value: { from, to: (from + 1 + upTo(ACCOUNTS - 2)) % ACCOUNTS, amount: 1 + upTo(4) } };
  }
}
