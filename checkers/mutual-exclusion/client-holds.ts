/**
 * Checks a lock whose holders are clients, from their operations `acquire` and `release` alone. A client certainly holds the lock
 * from the reply to its acquire until it invokes its next operation on that lock, unless that one has no effect:
 *
 *     c1   acquire ... ok                      release ... ok
 *                      |------- inside -------|
 *
 * No linearization has shorter sections, so the lock is right if these overlap no more than capacity.ts allows. A client that
 * acquires a lock again counts once, because that may be a retry or a change of mode.
 */

import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { meaningOf } from '../../src/history/meaning.js';
import type { Findings } from '../base/checker.js';
import { createFindings, type Diagnosis, step } from '../base/findings.js';
import { DECLINED, operationEffectsOf, TOOK_EFFECT } from '../evidence/calls/operation-effects.js';
import { clientOperationsOf, ENDED_FAIL } from '../evidence/calls/operations.js';
import { isAlive } from '../evidence/events/incarnations.js';
import { createModeReader, findCrowds, formatAccess, formatBrokenLimit, formatHolders } from './capacity.js';
import { type Contender, findMissedCrowd } from './contention.js';
import { formatLock } from './sections.js';

interface LockCall {
  isAcquire: boolean;
  outcome: 'done' | 'no effect' | 'unknown';
  process: number;
  client: string;
  lock: string;
  invoke: number;
  /** -1 if it never completed. */
  end: number;
  isShared?: boolean | undefined;
}

interface LockState {
  /** By client: the acquire by which it certainly holds the lock. */
  holders: Map<string, LockCall>;
  /** By client: how many of its acquires it has not yet released. */
  unreleased: Map<string, number>;
  /** By client: an operation with an unknown outcome, which may still end a later section of that client. */
  inDoubt: Map<string, LockCall>;
  /** A release by a client that held nothing. It may have freed the permit of another. */
  foreignRelease?: LockCall;
}

export function checkClientHolds(history: History): Findings {
  const spec = history.header.spec.mutualExclusion!;
  const findings = createFindings(history);
  const calls = listLockCalls(history);
  const acquires = calls.filter(({ isAcquire }) => isAcquire);
  const isSharedAt = createModeReader(
    findings,
    spec,
    acquires.values().map(({ invoke }) => invoke),
  );
  for (const call of acquires) call.isShared = isSharedAt(call.invoke);
  const granted = acquires.filter(({ outcome }) => outcome === 'done');
  const events = [
    ...calls.filter(({ outcome }) => outcome !== 'no effect').map((call) => ({ row: call.invoke, call })),
    ...granted.map((call) => ({ row: call.end, call })),
  ].sort((a, b) => a.row - b.row);
  const locks = new Map<string, LockState>();
  /** For each granted acquire: the event at which its section ended. */
  const ends = new Map<LockCall, number>();

  function onInvoke(state: LockState, call: LockCall): void {
    const { holders, unreleased, inDoubt } = state;
    const { client, isAcquire, outcome } = call;
    const count = unreleased.get(client) ?? 0;
    if (holders.has(client)) ends.set(holders.get(client)!, call.invoke);
    holders.delete(client);
    if (outcome === 'unknown') inDoubt.set(client, call);
    if (isAcquire) unreleased.set(client, count + 1);
    else if (count === 0) state.foreignRelease ??= call;
    else if (outcome === 'done') unreleased.set(client, count - 1);
  }

  function onGrant({ holders, inDoubt, foreignRelease }: LockState, second: LockCall): void {
    // A client that has crashed may lose its lock.
    const inside = [...holders.values()].filter(({ process }) => isAlive(history, process, second.end));
    holders.set(second.client, second);
    const crowds = findCrowds(spec, second, inside);
    if (crowds.length === 0) return;
    const certain = inside.filter(({ client }) => !inDoubt.has(client));
    const [crowd] = foreignRelease !== undefined || inDoubt.has(second.client) ? [] : findCrowds(spec, second, certain);
    if (crowd !== undefined)
      return findings.lazyViolation('physical-overlap', () => explainHolds(history, spec, [...crowd.rivals, second]));
    const all = [...crowds[0].rivals, second];
    const unknown = all.map(({ client }) => inDoubt.get(client)).find(Boolean);
    const excuse = foreignRelease
      ? `${foreignRelease.client} may have released the lock of another (event ${foreignRelease.invoke}). Reply {ok: false} to a release by a client that does not hold the lock`
      : `an operation of ${unknown!.client} without a known outcome may have ended its section (event ${unknown!.invoke})`;
    const why = `${formatHolders(history, all)} seem to have held the lock together (event ${second.end}), but ${excuse}`;
    findings.unjudged('physical-overlap', 'ambiguous', why, foreignRelease && 'unstated-assumption');
  }

  for (const { row, call } of events) {
    const state = locks.getOrInsertComputed(call.lock, () => ({
      holders: new Map(),
      unreleased: new Map(),
      inDoubt: new Map(),
    }));
    (row === call.invoke ? onInvoke : onGrant)(state, call);
  }
  const contenders = acquires.map(
    (call): Contender => ({
      ...call,
      party: call.client,
      from: call.invoke,
      until: call.outcome === 'done' || call.end < 0 ? (ends.get(call) ?? Infinity) : call.end,
    }),
  );
  findings.miss(findMissedCrowd(spec, contenders));
  return {
    ...findings.done({ requested: acquires.length, entered: granted.length }),
    needs: { entered: 'a client that acquires the lock' },
  };
}

function listLockCalls(history: History): LockCall[] {
  const { invoke, end, ending, session, client, args } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  return [...invoke.keys()].flatMap((i): LockCall | never[] => {
    const { do: name, key } = args(i);
    const meaning = meaningOf(history.header.spec, String(name));
    if (meaning !== 'acquire' && meaning !== 'release') return [];
    const hasNoEffect = effects[i] === DECLINED || ending[i] === ENDED_FAIL;
    return {
      isAcquire: meaning === 'acquire',
      outcome: hasNoEffect ? 'no effect' : effects[i] === TOOK_EFFECT ? 'done' : 'unknown',
      process: session[i],
      client: client(i),
      lock: key === undefined ? '' : JSON.stringify(key),
      invoke: invoke[i],
      end: end[i],
    };
  });
}

function explainHolds(history: History, spec: MutualExclusionSpec, holders: readonly LockCall[]): Diagnosis {
  return [
    `${formatHolders(history, holders)} were in the critical section${formatLock(holders[0])} at the same time, but ${formatBrokenLimit(history, spec, holders)}. None of them had begun to release it.`,
    ...holders.map((call) => step(`${call.client} acquires the lock${formatAccess(call)}`, call.invoke, call.end)),
  ];
}
