/**
 * The registers engine decides whether a register, a lock or a key of a map is linearizable. It is faster than the general search,
 * because a write replaces the whole state. An order is thus a sequence of blocks: a write, and the calls that depend on its value.
 * Calls whose value nobody observes need not be tried in every order.
 *
 *     write 1 |--|                     Both writes ended before the reads began, so the block of the later write has both reads.
 *     write 2 |----|                   They return different values, so neither order of the two blocks works.
 *     read 1         |--|              Without the read of 2, the order would be write 2, write 1, read 1.
 *     read 2              |--|
 *
 * This file makes one partition of each register for the order engine. search.ts lists the stages that decide it, from the cheapest
 * on. A long log of distinct values first gets a test that needs no search (zones.ts). multi-register.ts is for operations on
 * several registers.
 */

import type { History } from '../../../src/history/history.js';
import type { ObjectLog } from '../../../src/history/object-log.js';
import type { Diagnosis } from '../../base/findings.js';
import { withGeneralSearch } from '../order/general-partition.js';
import type { TimedOp } from '../order/model.js';
import { createObjectTasks, formatObjectSubject, groupOperationsByObject } from '../order/object-tasks.js';
import { type PartitionSearch, runSearchWithin, type SearchPartition } from '../order/partition.js';
import { raceSearches } from '../order/race.js';
import { explainRegisterFailure, explainRegisterRefutation, findStateSources, type LoggedRegister } from './explain.js';
import { listFreeStartValues } from './free-start.js';
import { createRegisterModel, type RegisterOp, type RegisterValue } from './model.js';
import { formatRegisterOp, formatRegisterValue, registerOpAt, registerValueOf } from './operations.js';
import { searchRegister } from './search.js';
import { MAX_SWEEP_WIDTH } from './widening.js';
import { findZoneConflicts, type ZoneConflict } from './zones.js';

/** The zone test is several times as fast as the search, but gives no witness. So only long logs use it. */
const MIN_OPERATIONS_FOR_ZONES = 50_000;

/** Within these limits the general search repeats a refutation, because it can name the states and minimize. */
const MAX_OPERATIONS_FOR_STATES = 300;
const MAX_STEPS_FOR_STATES = 50_000;

/** Returns a partition for each register, lock or map key, except those that the zone test shows to be linearizable. */
export function* partitionRegisterLog(history: History, log: ObjectLog): Generator<SearchPartition> {
  const conflicts = log.count < MIN_OPERATIONS_FOR_ZONES ? undefined : findZoneConflicts(log);
  if (conflicts?.size === 0) return;
  for (const [object, indexes] of groupOperationsByObject(log).entries()) {
    const conflict = conflicts?.get(object);
    if (conflicts !== undefined && conflict === undefined) continue;
    const register = { history, log, subject: formatObjectSubject(log, object), indexes };
    const isLong = indexes.length > MAX_OPERATIONS_FOR_STATES;
    yield (conflict !== undefined && isLong ? refuteConflict(register, conflict) : undefined) ??
      createRegisterPartition(register, indexes);
  }
}

/** Returns undefined if the conflict is linearizable after all, because a written value is also the start value. */
function refuteConflict(register: LoggedRegister, conflict: ZoneConflict): SearchPartition | undefined {
  const partition = createRegisterPartition(register, conflict);
  return runSearchWithin(partition.search(), MAX_STEPS_FOR_STATES)?.is === 'violation' ? partition : undefined;
}

function createRegisterPartition(
  register: LoggedRegister,
  indexes: readonly number[],
): SearchPartition<RegisterValue, RegisterOp> {
  const { history, log, subject } = register;
  const tasks = createObjectTasks(log, indexes, registerOpAt);
  const model = createRegisterModel(listStartValues(log, tasks));
  const general = withGeneralSearch(history, {
    subject,
    model,
    tasks,
    explain: (failure) => explainRegisterFailure(register, failure),
    findSources: (failure, listed) => findStateSources(tasks, failure, listed),
    format: ({ op }) => formatRegisterOp(log.kind, op),
  });

  function explainWithStates(): Diagnosis | undefined {
    if (register.indexes.length > MAX_OPERATIONS_FOR_STATES) return undefined;
    const result = runSearchWithin(general.search(), MAX_STEPS_FOR_STATES);
    return result?.is === 'violation' ? result.explain() : undefined;
  }

  function* search(): PartitionSearch {
    const own = searchRegister(tasks, model.initialStates);
    const result = yield* hasRepeatedAppends(tasks) ? raceSearches(own, general.search()) : own;
    if (result === 'unsupported') return yield* general.search();
    if ('is' in result) return result;
    if ('order' in result) return { is: 'linearizable', order: result.order };
    if ('reason' in result)
      return {
        is: 'violation',
        explain: () => explainWithStates() ?? explainRegisterRefutation(register, tasks, result),
      };
    const total = tasks.filter(({ end }) => end !== undefined).length;
    const why = `the search gave up on ${subject}: it linearized ${Math.min(result.linearized, total)} of ${total} operations, and then more than ${MAX_SWEEP_WIDTH} orders were possible at once`;
    return { is: 'undecided', reason: 'budget', why };
  }

  // The states of a subset of the operations are not those of the register.
  if (indexes !== register.indexes) return { ...general, search };
  const formatState = (value: RegisterValue) => formatRegisterValue(log.kind, value);
  return { ...general, search, formatState };
}

/** A read does not show which of two equal appends it contains. Neither search is then always the faster one. */
function hasRepeatedAppends(tasks: readonly TimedOp<RegisterOp>[]): boolean {
  const appended = tasks.filter(({ op }) => op.appended !== undefined).map(({ op }) => op.appended);
  return new Set(appended).size < appended.length;
}

function listStartValues(log: ObjectLog, tasks: readonly TimedOp<RegisterOp>[]): RegisterValue[] {
  if (log.kind === 'mutex') return ['free'];
  if (log.start.is === 'known') return [registerValueOf(log, log.start.value)];
  return listFreeStartValues(tasks, registerValueOf(log, Number.NaN));
}
