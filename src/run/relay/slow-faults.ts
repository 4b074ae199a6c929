import type { KeyedFault } from './fault-decisions.js';

/** Begins a fault, and calls `onBegun` once it is in effect. Returns the function that ends it. */
export type BeginSlowFault = (onBegun: () => void) => EndSlowFault;

/** `onEnded` is called after `onBegun`, once the system has recovered. `hits` counts what the fault affected, if that is known. */
export type EndSlowFault = (onEnded: (hits?: number) => void) => void;

/** Tracks the faults that take time to begin and to end, as those on real servers do. */
export interface SlowFaults {
  /** Returns whether a fault is between its `begin` event and its `end` event. */
  has(plan: KeyedFault): boolean;
  begin(plan: KeyedFault, start: BeginSlowFault): void;
  end(plan: KeyedFault): void;
  /** Returns whether any fault is beginning or ending. */
  isChanging(): boolean;
  whenSteady(then: () => void): void;
}

interface SlowFaultListener {
  /** The fault is in effect. */
  begun(plan: KeyedFault): void;
  /** The system has recovered. `hits` is undefined if they were not counted. */
  ended(plan: KeyedFault, hits: number | undefined): void;
}

export function createSlowFaults(listener: SlowFaultListener): SlowFaults {
  const ends = new Map<KeyedFault, EndSlowFault>();
  const steadyWaiters: (() => void)[] = [];
  let changing = 0;

  function finishChange(): void {
    if (--changing === 0) for (const then of steadyWaiters.splice(0)) then();
  }

  return {
    has: (plan) => ends.has(plan),
    begin(plan, start) {
      changing++;
      const end = start(() => {
        listener.begun(plan);
        finishChange();
      });
      ends.set(plan, end);
    },
    end(plan) {
      changing++;
      ends.get(plan)!((hits) => {
        ends.delete(plan);
        listener.ended(plan, hits);
        finishChange();
      });
    },
    isChanging: () => changing > 0,
    whenSteady: (then) => (changing === 0 ? then() : void steadyWaiters.push(then)),
  };
}
