/**
 * The edge scenarios with crashes, for the systems that tolerate those. An edge is a generated scenario for one corner case. Its
 * script is its list of steps, and the contacts are the nodes to which it sends requests.
 *
 * Both kinds rest on one idea: what a client has seen must survive a restart. So they write, restart all nodes, and read before they
 * write again, because a new update could hide a loss. `withAndWithoutRestarts` appends such restarts to the script of another edge.
 * `interruptRecovery` also crashes single nodes at their disk calls.
 *
 * For example, this is how a round of `interruptRecovery` catches a store that trusts its log without syncing it first:
 *
 *   1. A client writes x = 1. The nodes elect a leader if they have none, and settle.
 *   2. A client writes x = 2. n1 appends that to its log, and is killed before the sync. The record stays in the page cache.
 *   3. n1 restarts and replays its log. A client reads x = 2.
 *   4. All nodes lose power, and with it the record. One of them crashes again while it repairs its log.
 *   5. A client reads x = 1. The checks report that, because x = 2 has already been seen.
 */

import type { DiskCall } from '../../hosts/node-api/machine-faults.js';
import {
  type Drawing,
  drawCall,
  type Edge,
  type EdgeBasis,
  type Fields,
  findMarked,
  withSourceOperations,
} from './basis.js';
import { findLedger } from './moves.js';
import { createScript, type Script, SETTLING_TIME } from './script.js';

/** It is over before the other nodes can notice it. */
const DOWNTIME = '20ms';

// The `round` of a Drawing selects a request's unique values. These two keep later values apart from those of a script's start.
const FIRST_DRAW_OF_LATE_WRITES = 500;
const FIRST_DRAW_AFTER_RESTART = 1000;

/**
 * Returns the edge of a script, and a second one in which all nodes then restart twice. A node may misread an unusual record, and
 * then damage its log, which only the second restart shows. `revisit` adds the requests that show what the nodes still know.
 */
export function withAndWithoutRestarts(
  basis: EdgeBasis,
  script: Script,
  edge: Omit<Edge, 'keys'>,
  revisit?: () => void,
): Edge[] {
  const plain = { ...edge, keys: script.finish() };
  if (!basis.system.spec.tolerates.crashes) return [plain];
  restartAndReadBack(basis, script);
  callMixAtEachContact(basis, script);
  restartAndReadBack(basis, script);
  revisit?.();
  const restarted = {
    ...edge,
    name: `${edge.name}-restarts`,
    title: `${edge.title}, and two restarts`,
    comment: `${edge.comment} They must also survive restarts.`,
    keys: script.finish({ losesRequests: true }),
  };
  return [plain, restarted];
}

/** Crashes all nodes at once, which in the simulator is a power loss by default, and waits until they serve reads. */
function restartAll({ nodes }: EdgeBasis, script: Script): void {
  script.add({ fault: { crash: nodes, for: DOWNTIME } });
  script.awaitReads();
}

function restartAndReadBack(basis: EdgeBasis, script: Script): void {
  restartAll(basis, script);
  script.readBack();
  script.awaitUpdates();
}

/** Shows that the restarted nodes still serve every operation. */
function callMixAtEachContact({ contacts }: EdgeBasis, script: Script): void {
  for (const [i, at] of contacts.entries()) script.round(at, { round: FIRST_DRAW_AFTER_RESTART + i });
}

/**
 * For each round, the disk write of an update at which a node is killed. The first is usually that of the node which takes the update,
 * the second that of a replica, and the third that of the commit. A power loss spares a write by chance, so the likeliest come again.
 */
const INTERRUPTED_WRITES = [1, 2, 2, 1, 3, 1];
/** The disk calls at which a recovering node crashes. The rounds take them in turn. */
const RECOVERY_CALLS: readonly DiskCall[] = ['truncate', 'write', 'rename'];
const UPDATES_PER_ROUND = 2;
const INITIAL_BALANCE = 100;

/** Returns the edge with the rounds of the example above. */
export function interruptRecovery(given: EdgeBasis): Edge[] {
  const { crashes, powerLoss = true } = given.system.spec.tolerates;
  if (!crashes || !powerLoss) return [];
  // `isExact` says that the specification fixes each reply, and makes the steps expect it. An interrupted update may or may not
  // survive, so here no step expects a result, and only the checks judge the run.
  const basis = { ...given, isExact: false };
  const script = createScript(basis, INITIAL_BALANCE);
  const requests = createRoundRequests(basis, script);
  for (const round of INTERRUPTED_WRITES.keys()) addRecoveryRound(basis, script, requests, round);
  // The systems with such a specification are the built-in banks, whose own scenario files cover late writes.
  const hasScenariosForLateWrites = given.isExact;
  if (!hasScenariosForLateWrites) addLateWrites(basis, script);
  callMixAtEachContact(basis, script);
  return [
    {
      name: 'recovery',
      title: 'crashes before a sync and during recovery, and power losses',
      comment: 'What a restarted node reads from its disk may not be durable yet.',
      requirements: findMarked(basis, 'recovery'),
      keys: { host: 'sim', ...script.finish({ losesRequests: true }) },
    },
  ];
}

/** The numbers are those of the example. */
function addRecoveryRound(basis: EdgeBasis, script: Script, requests: RoundRequests, round: number): void {
  const undisturbed = UPDATES_PER_ROUND * round;
  const interrupted = undisturbed + 1;

  // 1. An election has disk writes of its own, which must not trigger the crash.
  requests.update(round, undisturbed);
  script.add({ wait: SETTLING_TIME });

  // 2. Kill a node between a write and its sync.
  script.add(crashAtDiskCall('write', INTERRUPTED_WRITES[round], { keepsCache: true }));
  requests.update(round, interrupted);

  // 3. Read what its next incarnation has found in the cache.
  script.awaitReads();
  requests.read(interrupted);

  // 4. Cut the power, and interrupt the recovery from that.
  const faultName = `recovery-${round}`;
  const recoveryCall = RECOVERY_CALLS[round % RECOVERY_CALLS.length];
  script.add({ ...crashAtDiskCall(recoveryCall, 1), as: faultName });
  restartAll(basis, script);
  script.add({ heal: faultName });

  // 5. Read the same again.
  requests.read(interrupted);
  script.awaitUpdates();
}

/** Returns a step that crashes the node which makes the nth such call from now. It is optional, because no node need make that call. */
function crashAtDiskCall(disk: DiskCall, nth: number, keys?: Fields): Fields {
  return { fault: { when: { disk, nth }, crash: 'sender', for: DOWNTIME, optional: true, ...keys } };
}

/** The requests of the rounds. `draw` numbers the updates, and selects their arguments. */
interface RoundRequests {
  update(round: number, draw: number): void;
  /** Reads what the update with this `draw` has written. */
  read(draw: number): void;
}

/** A system with accounts gets one transfer for each update. Any other gets each operation of its mix at each contact. */
function createRoundRequests(basis: EdgeBasis, script: Script): RoundRequests {
  const { contacts, updates, reads } = basis;
  const ledger = findLedger(basis);
  if (ledger !== undefined) {
    const [from, ...receivers] = ledger.accounts;
    return {
      update(round, draw) {
        const move = { from, to: receivers[round % 2], amount: draw + 1 };
        script.move(move, { at: contacts[round % contacts.length], isHurried: true });
      },
      read: () => script.readAccounts(),
    };
  }

  // The contacts meet on one key, but each writes its own range of unique values.
  const valuesPerContact = UPDATES_PER_ROUND * INTERRUPTED_WRITES.length * Object.keys(basis.system.operations).length;
  function callAtEachContact(operations: readonly string[], draw: number): void {
    for (const [i, at] of contacts.entries())
      callOperations(basis, script, operations, at, { round: draw, offset: i * valuesPerContact });
  }
  return {
    update: (_round, draw) => callAtEachContact(updates, draw),
    read: (draw) => (reads.length > 0 ? callAtEachContact(reads, draw) : script.readBack()),
  };
}

/**
 * Cuts the power right after the reply to an update, when a node that writes in batches has yet to write it. Each kind of update and
 * each contact gets at least one turn.
 */
function addLateWrites(basis: EdgeBasis, script: Script): void {
  const { contacts, updates } = basis;
  if (updates.length === 0) return;
  for (let turn = 0; turn < Math.max(contacts.length, updates.length); turn++) {
    const update = updates[turn % updates.length];
    const at = contacts[turn % contacts.length];
    callOperations(basis, script, [update], at, { round: FIRST_DRAW_OF_LATE_WRITES + turn });
    restartAndReadBack(basis, script);
  }
}

/** Calls the operations at one node, each after those whose results it needs. */
function callOperations(
  basis: EdgeBasis,
  script: Script,
  operations: readonly string[],
  at: string,
  drawing: Drawing,
): void {
  for (const operation of withSourceOperations(basis, operations)) script.call(drawCall(basis, operation, at, drawing));
}
