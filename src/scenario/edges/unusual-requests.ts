/** Scripts of valid requests that are unusual in one way, which must not change their results. */

import { ERROR_CODES } from '../../history/error-codes.js';
import { meaningOf } from '../../history/meaning.js';
import { UNKNOWN_FIELD } from '../../system/peers.js';
import type { System } from '../../system/system.js';
import {
  argumentSchemasOf,
  drawCall,
  type Edge,
  type EdgeBasis,
  type Fields,
  findMarked,
  listArgumentNames,
  listEdgeMarks,
  withSourceOperations,
} from './basis.js';
import { type EdgeLedger, findLargestSum, findLedger, listBasicMoves } from './moves.js';
import { withAndWithoutRestarts } from './restarts.js';
import { listTxArguments } from './retries.js';
import { createScript, runBasicMoves, type Script } from './script.js';

/** It has more digits than a float of 32 bits or `%g` keeps. */
const LARGE_UNIT = 10_000_000_000_001;
/** An operation may need thousands of unique values, which must all stay below 2^53. */
const LARGE_OFFSET = 10_000_000_001;

/** In 32 bits this is 1. So it passes a test for negative balances, and even a small balance covers it. */
const WRAPPING_AMOUNT = 2 ** 32 + 1;
/** The first three fit into 32 bits, but their sum does not. */
const LARGE_SUMMANDS = [2_000_000_001, 2_000_000_003, 1_000_000_007, LARGE_OFFSET, WRAPPING_AMOUNT];
/** The argument of each meaning that a node adds up. */
const SUMMED_ARGUMENTS: Readonly<Record<string, string>> = { add: 'delta', deposit: 'amount' };

/**
 * Returns the arguments that replace those of an update, in one request each, so that a sum exceeds 32 bits. `args` are its usual ones.
 * A constant, or a choice among a few values, may be all that a node accepts. So only a range of integers is exceeded.
 */
export function listLargeAmounts(system: System, operation: string, args: Fields, offset = 0): Fields[] {
  const meaning = meaningOf(system.spec, operation);
  const isRange = (argument: string) =>
    Object(system.operations[operation].arguments).properties?.[argument]?.type === 'integer';
  const summed = SUMMED_ARGUMENTS[meaning];
  if (system.operations[operation].references !== undefined) return [];
  if (isRange(summed)) return LARGE_SUMMANDS.map((summand) => ({ [summed]: summand + offset }));
  if (['transfer', 'withdraw'].includes(meaning) && isRange('amount')) return [{ amount: WRAPPING_AMOUNT + offset }];
  const [first, second] = meaning === 'post' && Array.isArray(args.legs) ? args.legs : [];
  if (![first, second].every((leg) => Number.isInteger(leg?.change))) return [];
  const legs = [
    { ...first, change: -WRAPPING_AMOUNT - offset },
    { ...second, change: WRAPPING_AMOUNT + offset },
  ];
  return [{ legs }];
}

function addLargeSums(basis: EdgeBasis, script: Script): void {
  for (const operation of basis.updates)
    for (const [i, at] of basis.contacts.entries()) {
      const call = drawCall(basis, operation, at, { round: 0 });
      for (const amounts of listLargeAmounts(basis.system, operation, call.args, 2 * i))
        script.call({ ...call, args: { ...call.args, ...amounts } });
    }
}

export function useLargeNumbers(basis: EdgeBasis): Edge[] {
  const { contacts, balances } = basis;
  const ledger = findLedger(basis, { setsAmounts: true });
  // Deposits must not take the total past the largest sum.
  const largestUnit = Math.floor(findLargestSum(basis) / (30 * Object.keys(balances).length));
  const unit = Math.max(1, Math.min(LARGE_UNIT, largestUnit));
  const script = createScript(basis, 10 * unit, { ledger });
  if (ledger !== undefined) runBasicMoves(basis, ledger, script, unit);
  else {
    for (const [round, at] of [...contacts, ...contacts].entries()) script.round(at, { round, offset: LARGE_OFFSET });
    addLargeSums(basis, script);
  }
  const hasLargeNumber = /\d{11}/.test(JSON.stringify(script.finish().steps));
  if (ledger === undefined && !hasLargeNumber) return [];
  return withAndWithoutRestarts(basis, script, {
    name: ledger ? 'large-amounts' : 'large-numbers',
    title: ledger ? 'large amounts' : 'large numbers',
    comment: 'These integers need far more than 32 bits.',
    requirements: findMarked(basis, 'large-numbers'),
  });
}

export function startFromZero(basis: EdgeBasis): Edge[] {
  const ledger = findLedger(basis);
  const requirements = findMarked(basis, 'zero-balances');
  if (ledger === undefined || requirements.length === 0) return [];
  const script = createScript(basis, 0);
  runBasicMoves(basis, ledger, script, 1);
  const comment = 'An initial balance of zero is no missing setting.';
  return [{ name: 'zero-balances', title: 'every account starts empty', comment, requirements, keys: script.finish() }];
}

/** Pairs of these become equal if a node changes their case, trims them, parses them as numbers or keeps only a prefix. */
const ODD_IDS = [
  'überweisung-€-😀',
  'a',
  'A',
  'a ',
  '1',
  '01',
  // UTF-16 and UTF-8 sort these two differently.
  '😀',
  'ｚ',
  '__proto__',
  'constructor',
  'x:"y",\\/z',
  `${'long'.repeat(30)}1`,
  `${'long'.repeat(30)}2`,
];

/** A node may parse any other text, unless the specification says that it is opaque. */
function listOpaqueArguments(basis: EdgeBasis, operation: string): string[] {
  const marked = listEdgeMarks(basis, 'odd-ids').map(({ field }) => field);
  const isMarked = (name: string) =>
    listArgumentNames(basis.system, operation, name).some((one) => marked.includes(one));
  return Object.entries(argumentSchemasOf(basis, operation)).flatMap(([name, { type, format }]) => {
    const mayBeText = format === undefined && (type === undefined || type === 'string');
    return (name === 'key' && type === 'string') || (mayBeText && isMarked(name)) ? name : [];
  });
}

export function useOddIds(basis: EdgeBasis): Edge[] {
  const { contacts, updates, reads } = basis;
  const ledger = findLedger(basis);
  const script = createScript(basis, 100 * contacts.length);
  // A model that keeps its data in plain objects would be wrong about such a key itself.
  const odd = ODD_IDS.filter((id) => basis.system.model === undefined || !(id in Object.prototype));
  // The same ID at another node would be a retry.
  const ids = contacts.flatMap((at, i) => odd.map((id) => ({ at, id: i === 0 ? id : `${i}${id}` })));
  const withTx = updates.find((name) => listTxArguments(basis, name).length > 0);
  const listOdd = (name: string) => [
    ...listOpaqueArguments(basis, name),
    ...(name === withTx ? listTxArguments(basis, name) : []),
  ];
  function callWithIds(operations: readonly string[]): void {
    for (const [round, { at, id }] of ids.entries())
      for (const operation of withSourceOperations(basis, operations)) {
        const call = drawCall(basis, operation, at, { round });
        script.call({
          ...call,
          args: { ...call.args, ...Object.fromEntries(listOdd(operation).map((name) => [name, id])) },
        });
      }
  }
  function moveWithIds({ accounts: [from, to] }: EdgeLedger): void {
    for (const [i, { at, id }] of ids.entries())
      script.move({ from, to, amount: (i % ODD_IDS.length) + 1, tx: id }, { at, isHurried: i < ids.length - 1 });
  }
  const readWithIds = () => callWithIds(reads.filter((name) => listOdd(name).length > 0));
  if (ledger?.hasTx) moveWithIds(ledger);
  else if (updates.some((name) => listOdd(name).length > 0)) {
    callWithIds([...updates.filter((name) => listOdd(name).length > 0), ...reads]);
    // A later update may have changed what an earlier ID names.
    readWithIds();
  } else return [];
  const edge = {
    name: 'odd-ids',
    title: withTx === undefined ? 'unusual IDs' : 'unusual transaction IDs',
    comment: 'An ID is any string that is not empty, and IDs that differ at all name different things.',
    requirements: findMarked(basis, 'odd-ids'),
  };
  return withAndWithoutRestarts(basis, script, edge, () => {
    if (ledger?.hasTx) moveWithIds(ledger);
    else readWithIds();
  });
}

export function addUnknownFields(basis: EdgeBasis): Edge[] {
  const requirements = findMarked(basis, 'unknown-fields');
  const requirement = requirements.at(-1)?.name;
  const expect = { anyOf: ['ok', 'refused', { code: { noneOf: [ERROR_CODES.malformedRequest.code] } }] };
  const keys = { extra: UNKNOWN_FIELD, expect, requirement, ...(!basis.isExact && { control: true }) };
  const script = createScript(basis);
  for (const [round, at] of [...basis.contacts, ...basis.contacts].entries())
    script.round(at, { round }, { requirement, keys });
  const comment = 'A field that the specification does not mention changes nothing.';
  return [
    { name: 'unknown-fields', title: 'requests with unknown fields', comment, requirements, keys: script.finish() },
  ];
}

export function repeatInit(basis: EdgeBasis): Edge[] {
  const { contacts, nodes } = basis;
  const requirements = findMarked(basis, 'second-init');
  const script = createScript(basis);
  for (const [round, at] of contacts.entries()) script.round(at, { round });
  for (const probe of nodes) script.add({ probe, requirement: requirements.at(-1)?.name });
  for (const [round, at] of contacts.entries()) script.round(at, { round: contacts.length + round });
  const comment = 'On NATS, init may come again at any time. A node replies, and keeps its state.';
  return [{ name: 'second-init', title: 'init arrives again', comment, requirements, keys: script.finish() }];
}

/** Sends one of the harness's final reads, which a node need not support. */
function askAsHarness(script: Script, at: string, raw: Fields, expected: Fields, requirement: string): void {
  const expect = { anyOf: [expected, { code: ERROR_CODES.notSupported.code }] };
  script.add({ client: 'r1', at, raw, expect, requirement });
}

export function queryOutcomes(basis: EdgeBasis): Edge[] {
  const ledger = findLedger(basis);
  const requirements = findMarked(basis, 'outcomes');
  if (ledger === undefined || requirements.length === 0) return [];
  const script = createScript(basis);
  const query = (at: string, tx: unknown, outcome: string) =>
    askAsHarness(script, at, { type: 'outcome', tx }, { outcome }, requirements.at(-1)!.name);
  for (const { move, at, result } of runBasicMoves(basis, ledger, script, 1))
    query(ledger.move(move, at).at, move.tx, result === 'applied' ? 'applied' : 'never');
  query(basis.nodes[0], 'not-sent', 'unknown');
  const comment =
    'A node knows what became of the transactions that it decided, and makes no claim about one that it never saw.';
  return [
    { name: 'outcomes', title: 'outcomes of decided transactions', comment, requirements, keys: script.finish() },
  ];
}

export function dumpLaterPage(basis: EdgeBasis): Edge[] {
  const ledger = findLedger(basis);
  const requirements = findMarked(basis, 'dump-after');
  if (ledger === undefined || requirements.length === 0) return [];
  const [at] = basis.nodes;
  const held = Object.keys(basis.balances).filter((account) => basis.placement.holders(account).includes(at));
  const script = createScript(basis);
  script.move(listBasicMoves(ledger, 1)[0]);
  const expected = { 'accounts.length': { between: [0, held.length - 1] } };
  askAsHarness(script, at, { type: 'dump', after: held[0] }, expected, requirements.at(-1)!.name);
  const comment = 'In any order of the accounts, the page that follows one of them does not have all.';
  return [{ name: 'dump-after', title: 'a later page of a dump', comment, requirements, keys: script.finish() }];
}
