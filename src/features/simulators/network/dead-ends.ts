/** A name that did not resolve, or an address at which nothing has ever listened. `from` is the first machine that tried it. */
export interface DeadEnd {
  from: string;
  host: string;
  /** Absent for a name. */
  port?: number;
}

/** A program may scan ports or make up names. */
const MAX_DEAD_ENDS = 1000;

export function createDeadEndLog() {
  const tried = new Map<string, DeadEnd>();
  const opened = new Set<string>();
  return {
    /** `owner` identifies the machine that has the address. */
    noteAttempt(attempt: DeadEnd, owner = attempt.host): void {
      const key = `${owner} ${attempt.port}`;
      if (!opened.has(key) && !tried.has(key) && tried.size < MAX_DEAD_ENDS) tried.set(key, attempt);
    },
    noteListener(owner: string, port: number): void {
      opened.add(`${owner} ${port}`);
      tried.delete(`${owner} ${port}`);
    },
    list: () => [...tried.values()],
  };
}
