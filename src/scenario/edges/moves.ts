/** The money of a ledger: which operation moves it, which one reads it, and what a few moves leave in the accounts. */

import { meaningOf } from '../../history/meaning.js';
import { DOUBLE_DIGITS, findCommonUnit } from '../../support/exact-numbers.js';
import { argumentSchemasOf, drawCall, type EdgeBasis, type EdgeCall, type Fields, routeCall } from './basis.js';

/** An amount that goes from one account to another. For a deposit or a withdrawal, one of the two is undefined. */
export interface Move {
  from: string | undefined;
  to: string | undefined;
  amount: number;
  tx?: string;
}

export interface EdgeLedger {
  /** Three accounts, which need not differ. One cluster serves the first two, and another the last, if there is one. */
  accounts: readonly [string, string | undefined, string | undefined];
  /** The operations that `move` calls. */
  operations: readonly string[];
  /** Whether a move can name its transaction. */
  hasTx: boolean;
  move(move: Move, at: string): EdgeCall;
  /** Returns a read that shows an account's balance once the nodes have settled. */
  read(account: string): EdgeCall | undefined;
  /** What a unit of a balance is worth. It is above 1 if the system file draws larger amounts than the default generator. */
  scale: number;
  /** Returns the `config` of a scenario in which every account starts with this many units. */
  configure(balance: number): Fields;
}

/** The largest amount that `drawCall` gets from the default generator. */
const USUAL_MAX_AMOUNT = 6;
const AMOUNT_SAMPLES = 32;
const ACCOUNT_ARGUMENTS = ['from', 'to', 'account'];

/** Returns valid arguments of an operation if the system file draws its amounts itself. A node may accept no others. */
function sampleOwnAmounts(basis: EdgeBasis, operation: string): Fields[] {
  const draw = (round: number, offset = 0) =>
    drawCall(basis, operation, basis.nodes[0], { round, offset, isRandom: true }).args;
  // Only the default generators follow the range of a workload.
  if (basis.isExact || measureAmount(draw(0)) !== measureAmount(draw(0, 1000))) return [];
  return Array.from({ length: AMOUNT_SAMPLES }, (_, round) => draw(round));
}

function measureAmount({ amount, legs }: Fields): number {
  const sizes = Array.isArray(legs) ? legs.map((leg) => Math.abs(leg?.change)) : [Number(amount)];
  return Math.max(0, ...sizes.filter(Number.isFinite));
}

/** A node's minor unit may be finer than any amount that the system file draws. */
const MIN_DECIMAL_PLACES = 4;

/** Returns the largest sum of money that a node must keep exactly. Decimal places take digits away from it. */
export function findLargestSum(basis: EdgeBasis): number {
  const drawn = basis.updates.flatMap((name) => sampleOwnAmounts(basis, name)).map(measureAmount);
  const { size } = findCommonUnit([1, ...drawn, ...Object.values(basis.balances)]);
  if (size === 1) return Number.MAX_SAFE_INTEGER;
  const places = Math.max(MIN_DECIMAL_PLACES, Math.ceil(-Math.log10(Number(size))));
  return 10 ** (DOUBLE_DIGITS - places);
}

/**
 * Returns undefined if the system has no operation that moves money, or its accounts cannot be configured. A move has the amounts
 * and accounts of the system file's own generators, if it has any. `setsAmounts` keeps the requested amounts even then.
 */
export function findLedger(basis: EdgeBasis, { setsAmounts = false } = {}): EdgeLedger | undefined {
  const { system, updates, nodes, placement } = basis;
  const names = Object.keys(basis.balances);
  const takes = (operation: string, argument: string) => argument in argumentSchemasOf(basis, operation);
  const find = (meaning: string, argument = 'amount') =>
    updates.find((name) => meaningOf(system.spec, name) === meaning && takes(name, argument));
  const transfer = names.length > 1 ? (find('transfer') ?? find('send') ?? find('post', 'legs')) : undefined;
  const operations = transfer === undefined ? [find('withdraw'), find('deposit')] : [transfer];
  const configure = findBalanceSetting(basis);
  const movesMoney = (name: string | undefined) => name !== undefined && !system.operations[name].references;
  if (names.length === 0 || configure === undefined || !operations.every(movesMoney)) return undefined;
  const [first, second, third = second] = names;
  const remote = names.find((name) => system.groups && placement.holders(name)[0] !== placement.holders(first)[0]);
  /** An operation that names no account acts on that of its node. */
  const ownerOf = (account: string | undefined, at: string) => (nodes.includes(account ?? '') ? account! : at);

  const samples = new Map(operations.map((name) => [name!, setsAmounts ? [] : sampleOwnAmounts(basis, name!)]));
  const scale = Math.max(1, Math.ceil(Math.max(...[...samples.values()].flat().map(measureAmount)) / USUAL_MAX_AMOUNT));

  function call(operation: string, at: string, given: Fields): EdgeCall {
    const schemas = argumentSchemasOf(basis, operation);
    const own = samples.get(operation) ?? [];
    const sample = own[Number(given.amount) % own.length];
    const hasOwnAccounts =
      !basis.isExact &&
      samples.has(operation) &&
      ACCOUNT_ARGUMENTS.some((name) => name in schemas && schemas[name].format === undefined);
    const drawn = [...(sample ? ['amount', 'legs'] : []), ...(hasOwnAccounts ? ACCOUNT_ARGUMENTS : [])];
    const known = Object.entries(given).filter(
      ([name, value]) => value !== undefined && name in schemas && !drawn.includes(name),
    );
    const { args } = drawCall(basis, operation, at, { round: 0 });
    return routeCall(basis, { at, operation, args: { ...args, ...sample, ...Object.fromEntries(known) } });
  }

  return {
    accounts: transfer === undefined ? [first, undefined, undefined] : [first, second, remote ?? third],
    operations: operations as string[],
    hasTx: operations.every((name) => takes(name!, 'tx')),
    move({ from, to, amount, tx }, at) {
      const legs = [
        { account: from, change: -amount },
        { account: to, change: amount },
      ];
      const operation = transfer ?? operations[from === undefined ? 1 : 0]!;
      return call(operation, ownerOf(from ?? to, at), { from, to, amount, legs, account: from ?? to, tx });
    },
    read(account) {
      const isBalance = (name: string) => ['balance', 'balances'].includes(meaningOf(system.spec, name));
      const operation = basis.reads.find(isBalance) ?? system.standardMix?.read;
      // Another node than the one that took the moves must know of them too.
      return operation === undefined ? undefined : call(operation, ownerOf(account, nodes[1] ?? nodes[0]), { account });
    },
    scale,
    configure: (balance) => configure(balance * scale),
  };
}

function findBalanceSetting({ system, setup, balances, config = {} }: EdgeBasis): EdgeLedger['configure'] | undefined {
  const { properties = {} } = Object(system.configSchema);
  // The user's settings would replace those of a scenario.
  if ('balances' in config || 'initialBalance' in config) return undefined;
  if ('balances' in properties)
    return (balance) => ({
      ...setup.config,
      balances: Object.fromEntries(Object.keys(balances).map((account) => [account, balance])),
    });
  return 'initialBalance' in properties ? (initialBalance) => ({ ...setup.config, initialBalance }) : undefined;
}

/** Returns moves between accounts that each hold ten units. One is refused, although its source covers it by the end, and one takes a whole balance. */
export function listBasicMoves({ accounts: [a, b, c] }: EdgeLedger, unit: number, prefix = 't'): Move[] {
  const moves: [string | undefined, string | undefined, number][] = [
    [a, b, 4],
    [a, b, 7],
    [a, c, 6],
    [c, a, 9],
  ];
  return moves.map(([from, to, units], i) => ({ from, to, amount: units * unit, tx: `${prefix}${i + 1}` }));
}

/** A model of the accounts. A repeated `tx` has its first result, and moves nothing. */
export function createBalanceModel({ accounts }: EdgeLedger, initialBalance: number) {
  const balances = Object.fromEntries(accounts.flatMap((name) => (name === undefined ? [] : [[name, initialBalance]])));
  const results = new Map<string | undefined, string>();

  function apply({ from, to, amount }: Move): string {
    if (from !== undefined && balances[from] < amount) return 'refused';
    if (from !== undefined) balances[from] -= amount;
    if (to !== undefined) balances[to] += amount;
    return 'applied';
  }

  function move(one: Move): string {
    const result = results.get(one.tx) ?? apply(one);
    if (one.tx !== undefined) results.set(one.tx, result);
    return result;
  }

  return { balances, move };
}
