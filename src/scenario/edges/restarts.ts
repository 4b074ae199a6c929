/** Crosses the edge cases with crashes, for the systems that tolerate those. */

import type { DiskCall } from '../../hosts/node-api/machine-faults.js';
import { drawCall, type Edge, type EdgeBasis, type Fields, findMarked, withSourceOperations } from './basis.js';
import { findLedger } from './moves.js';
import { createScript, type Script, SETTLING_TIME } from './script.js';

/** It is over before the other nodes can notice it. */
const DOWNTIME = '20ms';
/** Keeps the unique values of later rounds apart from those of a script's own. */
const FIRST_ROUND_AFTER_RESTART = 1000;
const FIRST_ROUND_OF_LATE_WRITES = 500;

function restartAll({ nodes }: EdgeBasis, script: Script): void {
  script.add({ fault: { crash: nodes, for: DOWNTIME } });
  script.awaitReads();
}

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
  restartAll(basis, script);
  script.readBack();
  script.awaitUpdates();
  for (const [i, at] of basis.contacts.entries()) script.round(at, { round: FIRST_ROUND_AFTER_RESTART + i });
  restartAll(basis, script);
  script.readBack();
  script.awaitUpdates();
  revisit?.();
  return [
    plain,
    {
      ...edge,
      name: `${edge.name}-restarts`,
      title: `${edge.title}, and two restarts`,
      comment: `${edge.comment} They must also survive restarts.`,
      keys: script.finish({ losesRequests: true }),
    },
  ];
}

/**
 * The write of an update that each round interrupts: that of the node which takes it, of a replica, or of the commit. A power loss
 * spares a write by chance, so the likeliest come again.
 */
const INTERRUPTED_WRITES = [1, 2, 2, 1, 3, 1];
const RECOVERY_CALLS: readonly DiskCall[] = ['truncate', 'write', 'rename'];

/**
 * In each round, a process is killed between a write and its sync. Its next incarnation finds the write in the cache, and answers
 * reads. Then all nodes lose power, and one of them crashes again while it recovers. At the end, they lose power right after a
 * reply, when a node that writes in batches has yet to write the update. Only the checks judge the results.
 */
export function interruptRecovery(given: EdgeBasis): Edge[] {
  const { crashes, powerLoss = true } = given.system.spec.tolerates;
  if (!crashes || !powerLoss) return [];
  const basis = { ...given, isExact: false };
  const { contacts, updates, reads } = basis;
  const ledger = findLedger(basis);
  const script = createScript(basis, 100);
  const valuesPerContact = 2 * INTERRUPTED_WRITES.length * Object.keys(basis.system.operations).length;
  /** A node need not make every kind of disk call. */
  const crashAt = (disk: DiskCall, nth: number, keys?: Fields) => ({
    fault: { when: { disk, nth }, crash: 'sender', for: DOWNTIME, optional: true, ...keys },
  });
  function callEach(operations: readonly string[], round: number): void {
    // The contacts meet on one key, but each writes its own unique values.
    for (const [i, at] of contacts.entries())
      for (const operation of withSourceOperations(basis, operations))
        script.call(drawCall(basis, operation, at, { round, offset: i * valuesPerContact }));
  }
  function update(round: number, draws: number): void {
    if (ledger === undefined) return callEach(updates, draws);
    const [from, ...receivers] = ledger.accounts;
    const move = { from, to: receivers[round % 2], amount: draws + 1 };
    script.move(move, { at: contacts[round % contacts.length], isHurried: true });
  }
  function read(draws: number): void {
    if (ledger !== undefined) script.readAccounts();
    else if (reads.length > 0) callEach(reads, draws);
    else script.readBack();
  }

  for (const [round, nth] of INTERRUPTED_WRITES.entries()) {
    // This one may cause an election, which has writes of its own.
    update(round, 2 * round);
    script.add({ wait: SETTLING_TIME });
    script.add(crashAt('write', nth, { keepsCache: true }));
    update(round, 2 * round + 1);
    script.awaitReads();
    read(2 * round + 1);
    script.add({ ...crashAt(RECOVERY_CALLS[round % RECOVERY_CALLS.length], 1), as: `recovery-${round}` });
    restartAll(basis, script);
    script.add({ heal: `recovery-${round}` });
    read(2 * round + 1);
    script.awaitUpdates();
  }
  // A bank has written scenarios for this.
  const lateWrites = given.isExact || updates.length === 0 ? 0 : Math.max(contacts.length, updates.length);
  for (let i = 0; i < lateWrites; i++) {
    const drawing = { round: FIRST_ROUND_OF_LATE_WRITES + i };
    for (const operation of withSourceOperations(basis, [updates[i % updates.length]]))
      script.call(drawCall(basis, operation, contacts[i % contacts.length], drawing));
    restartAll(basis, script);
    script.readBack();
    script.awaitUpdates();
  }
  for (const [i, at] of contacts.entries()) script.round(at, { round: FIRST_ROUND_AFTER_RESTART + i });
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
