/** A condition variable: lets async code wait until shared state has a property. */
export interface Condition {
  /** Call this after every change of the state. */
  notify(): void;
  /** Another waiter may change the state again before the caller continues. */
  until(isMet: () => boolean): Promise<void>;
}

export function createCondition(): Condition {
  const waiters: (() => void)[] = [];

  function notify(): void {
    for (const wake of waiters.splice(0)) wake();
  }

  async function until(isMet: () => boolean): Promise<void> {
    while (!isMet()) await new Promise<void>((wake) => waiters.push(wake));
  }

  return { notify, until };
}
