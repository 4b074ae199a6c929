import type { CallLog, RegisterAccess } from '../../../src/history/call-log.js';
import type { History } from '../../../src/history/history.js';
import { groupByOverlap } from '../../../src/support/group-by-overlap.js';
import type { Findings, TimeBudget } from '../../base/checker.js';
import { createFindings } from '../../base/findings.js';
import { certifyLinearization, checkPartitions } from '../order/check.js';
import { explainWithStates, withGeneralSearch } from '../order/general-partition.js';
import type { SequentialModel, TimedOp } from '../order/model.js';
import type { SearchPartition } from '../order/partition.js';

/** The JSON of each register's value, by register number. Null stands for an initial value that has not been read yet. */
type RegisterValues = readonly (string | null)[];

/** The reads and writes of one atomic operation, in their order. */
type Accesses = readonly { isWrite: boolean; register: number; value: string }[];

/** Checks operations that each read and write several registers atomically. */
export function checkMultiRegisterCalls(history: History, log: CallLog, timeLimit?: TimeBudget): Findings {
  const findings = createFindings(history);
  const partitions = partitionMultiRegister(history, log);
  const certificate = certifyLinearization('multi-register', checkPartitions(partitions, findings, timeLimit));
  const operations = log.calls.filter(({ outcome }) => outcome === 'ok').length;
  return findings.done({ operations, objects: partitions.length }, certificate);
}

/** Splits the operations into groups that share no register. */
function partitionMultiRegister(history: History, { calls, start }: CallLog): SearchPartition[] {
  const accessesOf = ({ input }: { input: unknown }) => input as readonly RegisterAccess[];
  const effective = calls.filter((call) => call.outcome !== 'fail' && accessesOf(call).length > 0);
  const groups = groupByOverlap(effective, (call) => accessesOf(call).map(([, key]) => JSON.stringify(key)));
  return groups.map(({ items, names }) => {
    const registers = new Map(names.map((name, register) => [name, register]));
    const tasks = items.map(
      (call, operation): TimedOp<Accesses> => ({
        operation,
        op: accessesOf(call).map(([action, key, value]) => ({
          isWrite: action === 'w',
          register: registers.get(JSON.stringify(key))!,
          value: JSON.stringify(value),
        })),
        invoke: call.invoke,
        ...(call.end >= 0 && { end: call.end }),
      }),
    );
    const formatValue = (register: number, value: string | null) =>
      `${names[register]} = ${value === 'null' ? 'nil' : (value ?? 'unknown')}`;
    const format = ({ op }: TimedOp<Accesses>) =>
      op
        .map(({ isWrite, register, value }) => `${isWrite ? 'writes' : 'reads'} ${formatValue(register, value)}`)
        .join(', ');
    return withGeneralSearch(history, {
      subject:
        names.length > MAX_NAMED_REGISTERS ? `${names.length} linked registers` : `the registers ${names.join(', ')}`,
      model: createMultiRegisterModel(names.map(() => (start.is === 'known' ? JSON.stringify(start.value) : null))),
      tasks,
      format,
      explain({ task, states }) {
        const read = [...new Set(task.op.flatMap(({ isWrite, register }) => (isWrite ? [] : [register])))];
        const held = states.map((state) => `(${read.map((one) => formatValue(one, state[one])).join(', ')})`);
        return explainWithStates(history, task, format(task), 'the state', held);
      },
    });
  });
}

const MAX_NAMED_REGISTERS = 8;

function createMultiRegisterModel(initial: RegisterValues): SequentialModel<RegisterValues, Accesses> {
  return {
    initialStates: [initial],
    isRead: (op) => op.every(({ isWrite }) => !isWrite),
    step(values, op) {
      let next = values;
      for (const { isWrite, register, value } of op) {
        if (next[register] === value) continue;
        if (!isWrite && next[register] !== null) return [];
        next = next.with(register, value);
      }
      return [next];
    },
    /**
     * An indeterminate operation only writes. It can wait until after `op`, unless both write the same register or `op`
     * lacks a value that it reads.
     */
    precedes: (_, pending, op, isPossible) =>
      op.some(({ isWrite, register }) => (isWrite || !isPossible) && pending.some((one) => one.register === register)),
  };
}
