import type { AcceptLog, LogCommand, LogProgress } from './accept-log.js';
import type { LogCheckpoint } from './checkpoint.js';
import type { PaxosIo } from './io.js';
import type { LockTable } from './locks.js';

/** The replicated state. It receives each command once, and every node receives a key's commands in the same order. */
export interface ReplicatedStateMachine<Result = unknown> {
  /** Applies or prepares a transaction. The executor stores the result. */
  execute(command: LogCommand, number: number): Result;
  /** Commits or aborts a prepared transaction. The result replaces the one from `execute`. */
  decide(prepared: LogCommand, decision: LogCommand, number: number): Result;
  /** Whether to skip an entry that has no keys. The result must depend only on the entries before it, not on decisions. */
  isObsolete?(command: LogCommand): boolean;
  /** Returns the whole state as a JSON value, which `load` restores. */
  save(): unknown;
  load(saved: unknown): void;
}

/** Executes chosen values in slot order, without gaps, and each transaction at most once. */
export interface LogExecutor {
  progress(): LogProgress;
  /** The prepared transactions whose decision has not been executed, by slot. */
  readonly open: ReadonlyMap<number, LogCommand>;
  /** Returns a transaction's result, or undefined if this node has not executed it. */
  result(tx: string): unknown;
  /** Returns the slot that last changed each key (0 if none): the `on` field for a new entry. */
  lastChanges(keys: readonly string[]): Record<string, number>;
  /** Releases all locks except those of open transactions, since a mere proposal may never be chosen. */
  resetLocks(): void;
  /** Executes everything that is ready. */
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
   * An entry names the slot that had last changed each of its keys when it was proposed. If another slot has changed a
   * key since, the entry came from a deposed leader. Every node reaches the same conclusion and skips it.
   */
  function isStale({ on = {} }: LogCommand): boolean {
    return Object.entries(on).some(([key, number]) => (changedBy.get(key) ?? 0) !== number);
  }

  function executeEntry(number: number, command: LogCommand): void {
    if (results.has(command.tx) || isStale(command)) return;
    if (machine.isObsolete?.(command)) return locks.release(command.tx);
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

  /** Whether an entry depends on a decision that its leader had executed but this node has not. */
  function awaitsDecision({ on = {} }: LogCommand): boolean {
    return open.size > 0 && Object.values(on).some((number) => open.has(number));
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
