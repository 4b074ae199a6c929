import type { AcceptLog, Command, Progress } from './accept-log.js';
import type { Edge } from './edge.js';
import type { Locks } from './locks.js';

/** What is replicated. It is told every command once, on every node in the same order for each item. */
export interface StateMachine<Result = unknown> {
  /** Carries out a transaction, or prepares it. The result is remembered. */
  execute(command: Command, number: number): Result;
  /** Ends a transaction that was prepared. Its result replaces the one before. */
  decide(prepared: Command, decision: Command, number: number): Result;
  /** All that it knows, as JSON; `load` gives it back. */
  save(): unknown;
  load(saved: unknown): void;
}

/** All that a node has become by the entries up to a number. */
export interface Checkpoint {
  executed: number;
  /** Prepared transactions whose decision is not known. */
  open: readonly [number: number, prepared: Command][];
  results: readonly [tx: string, result: unknown][];
  /** The number that has changed each item last. */
  changedBy: readonly [item: string, number: number][];
  state: unknown;
}

/** Carries out what is chosen: in the order of the numbers, without gaps, and each transaction once. */
export interface Execution {
  progress(): Progress;
  /** Prepared transactions whose decision has not been carried out, by number. */
  readonly open: ReadonlyMap<number, Command>;
  /** What came of a transaction; undefined if it has not been carried out here. */
  result(tx: string): unknown;
  /** What an entry that changes these items now would stand on. */
  standing(items: readonly string[]): Record<string, number>;
  /** Frees all locks but those of open transactions: what was only proposed may never come to anything. */
  keepLocks(): void;
  /** Carries out all that can be. */
  advance(): void;
  checkpoint(): Checkpoint;
  load(checkpoint: Checkpoint): void;
}

export function createExecution(edge: Edge, log: AcceptLog, locks: Locks, machine: StateMachine): Execution {
  let executed = 0;
  let open = new Map<number, Command>();
  let results = new Map<string, unknown>();
  let changedBy = new Map<string, number>();

  /**
   * An entry names what its items stood on when it was proposed. Where a decision is missing that its leader knew, it
   * waits. Where something else has changed an item since, it was proposed by a leader that had been replaced: it is
   * passed over, by every node alike.
   */
  function isOvertaken({ on = {} }: Command): boolean {
    return Object.entries(on).some(([item, number]) => (changedBy.get(item) ?? 0) !== number);
  }

  function carryOut(number: number, command: Command): void {
    if (results.has(command.tx) || isOvertaken(command)) return;
    const items = Object.keys(command.on ?? {});
    for (const item of items) changedBy.set(item, number);
    edge.record('execute', { number, phase: 'entry', tx: command.tx });
    results.set(command.tx, machine.execute(command, number));
    if (command.prepares) {
      open.set(number, command);
      locks.take(command.tx, items);
    } else locks.free(command.tx);
  }

  function carryOutDecision(number: number, prepared: Command): void {
    const decision = log.find(number, 'decision')!.value!;
    open.delete(number);
    edge.record('execute', { number, phase: 'decision', tx: prepared.tx });
    results.set(prepared.tx, machine.decide(prepared, decision, number));
    locks.free(prepared.tx);
  }

  function advanceDecisions(): void {
    for (const [number, prepared] of open) if (log.isChosen(number, 'decision')) carryOutDecision(number, prepared);
  }

  function mustWait({ on = {} }: Command): boolean {
    return Object.values(on).some((number) => open.has(number));
  }

  function keepLocks(): void {
    for (const tx of locks.holders()) locks.free(tx);
    for (const { tx, on = {} } of open.values()) locks.take(tx, Object.keys(on));
  }

  return {
    keepLocks,
    get open() {
      return open;
    },
    progress: () => ({ executed, open: [...open.keys()] }),
    result: (tx) => results.get(tx),
    standing: (items) => Object.fromEntries(items.map((item) => [item, changedBy.get(item) ?? 0])),
    advance() {
      for (;;) {
        advanceDecisions();
        const next = executed + 1;
        if (!log.isChosen(next, 'entry')) return;
        const { value } = log.find(next, 'entry')!;
        if (value !== null && mustWait(value)) return;
        executed = next;
        if (value !== null) carryOut(next, value);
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
      keepLocks();
    },
  };
}
