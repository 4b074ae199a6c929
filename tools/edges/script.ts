/** Writes scripted scenarios. A model of the balances supplies the result that each step expects. */

import type { Call, EdgeProfile, Fields, Move } from './profile.js';

const SETTLED = { until: 'settled' };

export function stepOf({ at, operation, args }: Call): Fields {
  return { at, [operation]: args };
}

export interface Script {
  /** Adds a step that requests a move, and returns its result. A repeated `tx` has the first result, and moves nothing. */
  move(move: Move, options?: { requirement?: string; toStep?: (call: Call) => Fields; isHurried?: boolean }): string;
  add(step: Fields): void;
  /** Ends the script with a read of each account, and returns the keys of its scenario. */
  finish(): Fields;
}

export function createScript(profile: EdgeProfile, initialBalance: number): Script {
  const { setup, accounts, mayFail } = profile;
  const balances = Object.fromEntries(accounts.flatMap((name) => (name === undefined ? [] : [[name, initialBalance]])));
  const results = new Map<string | undefined, string>();
  const steps: Fields[] = profile.warmUp === undefined ? [] : [{ wait: profile.warmUp }];
  const expecting = (expect: Fields, requirement?: string) =>
    mayFail ? {} : { expect, ...(requirement && { requirement }) };

  function apply({ from, to, amount }: Move): string {
    if (from !== undefined && balances[from] < amount) return 'refused';
    if (from !== undefined) balances[from] -= amount;
    if (to !== undefined) balances[to] += amount;
    return 'applied';
  }

  return {
    add: (step) => void steps.push(step),
    move(move, { requirement, toStep = stepOf, isHurried } = {}) {
      const result = results.get(move.tx) ?? apply(move);
      if (move.tx !== undefined) results.set(move.tx, result);
      const step = toStep(profile.move(move));
      // Without a pause, money may still be in flight, or an account locked.
      steps.push(...(isHurried ? [step] : [{ ...step, ...expecting({ result }, requirement) }, SETTLED]));
      return result;
    },
    finish() {
      const reads = Object.entries(balances).map(([name, balance]) => ({
        ...stepOf(profile.read(name)),
        ...expecting({ balance }),
      }));
      const config = { ...setup.config, initialBalance };
      return { ...setup, config, steps: [...steps, ...reads], ...(!mayFail && { finally: { balances } }) };
    },
  };
}

/** Returns moves between accounts that each hold ten units. One is refused, although its source covers it by the end, and one takes a whole balance. */
export function listBasicMoves({ accounts: [a, b, c] }: EdgeProfile, unit: number): Move[] {
  const moves: [string | undefined, string | undefined, number][] = [
    [a, b, 4],
    [a, b, 7],
    [a, c, 6],
    [c, a, 9],
  ];
  return moves.map(([from, to, units], i) => ({ from, to, amount: units * unit, tx: `t${i + 1}` }));
}
