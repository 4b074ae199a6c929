/** A customer's request to branch-bank. `branch` counts from 0. A `change` of 0 is a balance query. */
export interface BranchModelRequest {
  branch: number;
  change: number;
}

interface Write {
  name: string;
  change: number;
  /** The writes that its branch had applied before it. */
  after: readonly string[];
}

/**
 * A global state: the writes that each branch has applied, what each customer depends on and has observed, and all
 * writes.
 */
interface State {
  branches: readonly (readonly string[])[];
  customers: readonly { knows: readonly string[]; observed: readonly (number | boolean)[] }[];
  writes: readonly Write[];
}

/**
 * A brute-force model of branch-bank. Explores every interleaving and returns every possible set of results as JSON, with
 * one list per customer: the balance for a query, and whether it was applied for a deposit or withdrawal.
 */
export function allBranchResults(
  initialBalance: number,
  branches: number,
  scripts: readonly (readonly BranchModelRequest[])[],
): Set<string> {
  const seen = new Set<string>();
  const results = new Set<string>();
  const pending: State[] = [
    {
      branches: Array.from({ length: branches }, () => []),
      customers: scripts.map(() => ({ knows: [], observed: [] })),
      writes: [],
    },
  ];
  for (let state = pending.pop(); state !== undefined; state = pending.pop()) {
    const key = JSON.stringify(state);
    if (seen.has(key)) continue;
    seen.add(key);
    const { customers } = state;
    if (customers.every(({ observed }, i) => observed.length === scripts[i]!.length))
      results.add(JSON.stringify(customers.map(({ observed }) => observed)));
    else pending.push(...deliveries(state), ...scripts.flatMap((requests, i) => serve(state, i, requests)));
  }
  return results;

  function serve(state: State, customer: number, requests: readonly BranchModelRequest[]): State[] {
    const { knows, observed } = state.customers[customer]!;
    const request = requests[observed.length];
    if (request === undefined) return [];
    const { branch, change } = request;
    const applied = state.branches[branch]!;
    if (!knows.every((name) => applied.includes(name))) return [];
    const balance = state.writes.reduce(
      (sum, one) => (applied.includes(one.name) ? sum + one.change : sum),
      initialBalance,
    );
    const isApplied = change > 0 || (change < 0 && balance + change >= 0);
    const name = `${customer}.${observed.length}`;
    const nextApplied = isApplied ? [...applied, name].sort() : applied;
    const customerState = { knows: nextApplied, observed: [...observed, change === 0 ? balance : isApplied] };
    return [
      {
        branches: state.branches.with(branch, nextApplied),
        customers: state.customers.with(customer, customerState),
        writes: isApplied ? [...state.writes, { name, change, after: applied }].sort(byName) : state.writes,
      },
    ];
  }
}

/** Returns the states in which one branch has applied one more write, whose dependencies it already had. */
function deliveries(state: State): State[] {
  return state.branches.flatMap((applied, branch) =>
    state.writes
      .filter(({ name, after }) => !applied.includes(name) && after.every((one) => applied.includes(one)))
      .map(({ name }) => ({ ...state, branches: state.branches.with(branch, [...applied, name].sort()) })),
  );
}

const byName = (one: Write, other: Write) => (one.name < other.name ? -1 : 1);
