import type { AcceptLog, LogCommand, LogProgress } from './accept-log.js';
import type { PaxosIo } from './io.js';
import type { LockTable } from './locks.js';

/** What is replicated. It is told every command once, on every node in the same order for each item. */
export interface ReplicatedStateMachine<Result = unknown> {
  /** Carries out a transaction, or prepares it. The result is remembered. */
  execute(command: LogCommand, number: number): Result;
  /** Ends a transaction that was prepared. Its result replaces the one before. */
  decide(prepared: LogCommand, decision: LogCommand, number: number): Result;
  /** All that it knows, as JSON; `load` gives it back. */
  save(): unknown;
  load(saved: unknown): void;
}

/** All that a node has become by the entries up to a number. */
export interface LogCheckpoint {
  executed: number;
  /** Prepared transactions whose decision is not known. */
  open: readonly [number: number, prepared: LogCommand][];
  results: readonly [tx: string, result: unknown][];
  /** The number that has changed each item last. */
  changedBy: readonly [item: string, number: number][];
  state: unknown;
}

/** Carries out what is chosen: in the order of the numbers, without gaps, and each transaction once. */
export interface LogExecutor {
  progress(): LogProgress;
  /** Prepared transactions whose decision has not been carried out, by number. */
  readonly open: ReadonlyMap<number, LogCommand>;
  /** What came of a transaction; undefined if it has not been carried out here. */
  result(tx: string): unknown;
  /** What an entry that changes these items now would stand on. */
  lastChanges(keys: readonly string[]): Record<string, number>;
  /** Frees all locks but those of open transactions: what was only proposed may never come to anything. */
  resetLocks(): void;
  /** Carries out all that can be. */
  advance(): void;
  checkpoint(): LogCheckpoint;
  load(checkpoint: LogCheckpoint): void;
}

export function createLogExecutor(
  io: PaxosIo,
  log: AcceptLog,
  locks: LockTable,
  machine: ReplicatedStateMachine,
): LogExecutor {
  let executed = 0;
  let open = new Map<number, LogCommand>();
  let results = new Map<string, unknown>();
  let changedBy = new Map<string, number>();

  /**
   * An entry names what its items stood on when it was proposed. Where a decision is missing that its leader knew, it
   * waits. Where something else has changed an item since, it was proposed by a leader that had been replaced: it is
   * passed over, by every node alike.
   */
  function isStale({ on = {} }: LogCommand): boolean {
    return Object.entries(on).some(([key, number]) => (changedBy.get(key) ?? 0) !== number);
  }

  function executeEntry(number: number, command: LogCommand): void {
    if (results.has(command.tx) || isStale(command)) return;
    const keys = Object.keys(command.on ?? {});
    for (const key of keys) changedBy.set(key, number);
    io.record('execute', { number, phase: 'entry', tx: command.tx });
    results.set(command.tx, machine.execute(command, number));
    if (command.prepares) {
      open.set(number, command);
      locks.acquire(command.tx, keys);
    } else locks.release(command.tx);
  }

  function executeDecision(number: number, prepared: LogCommand): void {
    const decision = log.find(number, 'decision')!.value!;
    open.delete(number);
    io.record('execute', { number, phase: 'decision', tx: prepared.tx });
    results.set(prepared.tx, machine.decide(prepared, decision, number));
    locks.release(prepared.tx);
  }

  function executeChosenDecisions(): void {
    for (const [number, prepared] of open) if (log.isChosen(number, 'decision')) executeDecision(number, prepared);
  }

  function awaitsDecision({ on = {} }: LogCommand): boolean {
    return Object.values(on).some((number) => open.has(number));
  }

  function resetLocks(): void {
    for (const tx of locks.holders()) locks.release(tx);
    for (const { tx, on = {} } of open.values()) locks.acquire(tx, Object.keys(on));
  }

  return {
    resetLocks,
    get open() {
      return open;
    },
    progress: () => ({ executed, open: [...open.keys()] }),
    result: (tx) => results.get(tx),
    lastChanges: (keys) => Object.fromEntries(keys.map((key) => [key, changedBy.get(key) ?? 0])),
    advance() {
      for (;;) {
        executeChosenDecisions();
        const next = executed + 1;
        if (!log.isChosen(next, 'entry')) return;
        const { value } = log.find(next, 'entry')!;
        if (value !== null && awaitsDecision(value)) return;
        executed = next;
        if (value !== null) executeEntry(next, value);
      }
    },
    checkpoint: () => ({
      executed,
      open: [...open],
      results: [...results],
      changedBy: [...changedBy],
      state: machine.save(),
    }),
    load(checkpoint) {
      executed = checkpoint.executed;
      open = new Map(checkpoint.open);
      results = new Map(checkpoint.results);
      changedBy = new Map(checkpoint.changedBy);
      machine.load(checkpoint.state);
      resetLocks();
    },
  };
}
