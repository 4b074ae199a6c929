/** The operations that may have taken effect, by the event index of their invocation. */
export type ReplayableLog = ReadonlyMap<number, ReplayableOperation>;

export interface ReplayableOperation {
  /** The event index of the completion, or -1 if the outcome is unknown. */
  end: number;
  /** Applies the operation to the log's objects. Returns false if it cannot have its recorded result now. */
  apply(): boolean;
}

/** Executes the operations in the given order. Returns why the order is not a linearization, or undefined if it is. */
export function checkLinearization(operations: ReplayableLog, order: readonly number[]): string | undefined {
  const listed = new Set<number>();
  let latestInvoke = -1;
  for (const invoke of order) {
    const operation = operations.get(invoke);
    if (operation === undefined) return `event #${invoke} does not invoke an operation that may have taken effect`;
    if (listed.has(invoke)) return `the operation invoked at #${invoke} is listed twice`;
    listed.add(invoke);
    if (operation.end >= 0 && operation.end < latestInvoke)
      return `the operation invoked at #${invoke} completed before #${latestInvoke} was invoked, but is listed after it`;
    latestInvoke = Math.max(latestInvoke, invoke);
    if (!operation.apply()) return `the operation invoked at #${invoke} cannot have its result at its position`;
  }
  for (const [invoke, { end }] of operations)
    if (end >= 0 && !listed.has(invoke)) return `the operation invoked at #${invoke} completed but is not listed`;
  return undefined;
}
