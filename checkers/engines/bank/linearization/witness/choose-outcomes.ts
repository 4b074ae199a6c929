import type { ChosenOutcomes, ExactGroup } from './replay.js';

/** One account from one read to the next. The applied transfers in between must add up to the difference. */
interface Equation {
  /** The difference that the transfers with a known outcome leave for the others. */
  target: number;
  terms: Term[];
}

/** A transfer of unknown outcome in an equation. `belief` is the probability, by this equation, that it is applied. */
interface Term {
  choice: Choice;
  change: number;
  belief: number;
}

interface Choice {
  task: number;
  /** The probability that the transfer is applied, apart from the equations. */
  prior: number;
  terms: Term[];
}

/** The share of a belief that survives a round. Without damping, beliefs oscillate. */
const DAMPING = 0.3;
/** How fast a prior follows its beliefs. This breaks the tie if there are many solutions. */
const REINFORCEMENT = 0.1;
/** A prior stays this far from certainty, so that an equation can still overrule it. */
const MIN_DOUBT = 0.015;
/** After this many rounds, some transfers of unsolved equations get new priors. Otherwise a near miss would be final. */
const ROUNDS_PER_SHAKE = 15;
const SHAKEN_TERMS = 15;
const TRIES_PER_CHOICE = 30;
const MAX_ROUNDS = 200;
const MIN_PROBABILITY = 1e-6;
/** The most partial sums that one equation may tabulate. */
const MAX_TABLE_SIZE = 4e6;
const CELLS_PER_STEP = 100;

/**
 * Chooses which transfers of unknown outcome are applied, so that they add up to the balances that were read. That is a
 * system of subset sums, which this solves by belief propagation, starting from the `likely` outcomes. It ignores the
 * order of the transfers. Yields the steps of each round, and returns undefined if it finds no solution.
 */
export function* chooseOutcomes(
  group: ExactGroup,
  likely: (task: number) => boolean,
  random: () => number,
): Generator<number, ChosenOutcomes | undefined> {
  const { equations, choices } = buildEquations(group, (task) => (likely(task) ? 0.85 : 0.4) + random() / 10);
  const sizes = equations.map(({ terms }) => (terms.length + 1) * widthOf(terms));
  const isInteger = equations.every(({ target, terms }) =>
    [target, ...terms.map((t) => t.change)].every(Number.isInteger),
  );
  const largest = sizes.reduce((a, b) => Math.max(a, b), 0);
  if (!isInteger || largest > MAX_TABLE_SIZE) return undefined;
  const table = new Float64Array(largest);
  const isApplied = (choice: Choice) => probabilityOf(choice) > 0.5;
  const isSolved = ({ target, terms }: Equation) =>
    terms.reduce((sum, { choice, change }) => sum + (isApplied(choice) ? change : 0), 0) === target;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    if (round % ROUNDS_PER_SHAKE === 0 || equations.every(isSolved)) {
      const outcomes = descend(
        equations,
        choices.filter(({ terms }) => terms.length > 0),
        isApplied,
        random,
      );
      if (outcomes !== undefined) return outcomes;
    }
    if (round > 2 * ROUNDS_PER_SHAKE && round % ROUNDS_PER_SHAKE === 0)
      for (const { terms } of equations.filter((equation) => !isSolved(equation)))
        for (const { choice } of terms) if (random() * terms.length < SHAKEN_TERMS) choice.prior = 0.3 + 0.4 * random();
    for (const equation of equations) if (!updateBeliefs(equation, table)) return undefined;
    for (const choice of choices) {
      const odds = oddsOf(choice.prior) * oddsOf(probabilityOf(choice)) ** REINFORCEMENT;
      choice.prior = Math.min(1 - MIN_DOUBT, Math.max(MIN_DOUBT, odds / (1 + odds)));
    }
    yield sizes.reduce((sum, size) => sum + size / CELLS_PER_STEP, choices.length);
  }
  return undefined;
}

/**
 * Reverses random outcomes as long as that brings the sums no further from their targets. On hot accounts, which have
 * many solutions, this finds one long before the beliefs settle.
 */
function descend(
  equations: readonly Equation[],
  choices: readonly Choice[],
  startsApplied: (choice: Choice) => boolean,
  random: () => number,
): ChosenOutcomes | undefined {
  const outcomes = new Map(choices.map((choice) => [choice.task, startsApplied(choice)]));
  const gaps = new Map<Term, { missing: number }>();
  let distance = 0;
  for (const { target, terms } of equations) {
    const gap = { missing: terms.reduce((rest, t) => rest - (outcomes.get(t.choice.task) ? t.change : 0), target) };
    for (const term of terms) gaps.set(term, gap);
    distance += Math.abs(gap.missing);
  }
  for (let tries = TRIES_PER_CHOICE * choices.length; tries > 0 && distance > 0; tries--) {
    const { task, terms } = choices[Math.floor(random() * choices.length)];
    const sign = outcomes.get(task) ? -1 : 1;
    const growth = terms.reduce((sum, term) => {
      const { missing } = gaps.get(term)!;
      return sum + Math.abs(missing - sign * term.change) - Math.abs(missing);
    }, 0);
    if (growth > 0) continue;
    for (const term of terms) gaps.get(term)!.missing -= sign * term.change;
    outcomes.set(task, sign > 0);
    distance += growth;
  }
  return distance === 0 ? outcomes : undefined;
}

function buildEquations({ initial, tasks }: ExactGroup, priorOf: (task: number) => number) {
  const equations: Equation[] = [];
  const choices: Choice[] = [];
  /** For each account, its balance if no transfer of unknown outcome since its last read is applied. */
  const open = new Map([...initial].map(([account, balance]) => [account, { balance, terms: [] as Term[] }]));
  const transfers = tasks.filter(({ op, end }) => op.is === 'transfer' && end !== undefined);
  let seenTransfers = 0;
  let lastEnd = -Infinity;
  for (const [task, { op, invoke, end }] of tasks.entries()) {
    if (end === undefined) continue;
    if (op.is === 'read') {
      // A read that overlaps a transfer does not separate the transfers before it from those after it.
      if (invoke < lastEnd || end > (transfers[seenTransfers]?.invoke ?? Infinity)) continue;
      for (const [account, balance] of op.balances) {
        const { balance: known, terms } = open.get(account)!;
        for (const term of terms) term.choice.terms.push(term);
        if (terms.length > 0) equations.push({ target: balance - known, terms });
        open.set(account, { balance, terms: [] });
      }
      continue;
    }
    seenTransfers++;
    lastEnd = Math.max(lastEnd, end);
    if (op.result === 'refused' || op.legs.every(({ change }) => change === 0)) continue;
    const choice = op.result === 'unknown' ? { task, prior: priorOf(task), terms: [] } : undefined;
    if (choice !== undefined) choices.push(choice);
    for (const { account, change } of op.legs) {
      if (choice === undefined) open.get(account)!.balance += change;
      else open.get(account)!.terms.push({ choice, change, belief: 0.5 });
    }
  }
  return { equations, choices };
}

const widthOf = (terms: readonly Term[]) => terms.reduce((sum, { change }) => sum + Math.abs(change), 1);
const clamp = (probability: number) => Math.min(1 - MIN_PROBABILITY, Math.max(MIN_PROBABILITY, probability));
const oddsOf = (probability: number) => probability / (1 - probability);

/** Combines a transfer's prior with the beliefs of its equations, apart from `except`. */
function probabilityOf({ prior, terms }: Choice, except?: Term): number {
  const odds = terms.reduce((all, term) => (term === except ? all : all * oddsOf(term.belief)), oddsOf(prior));
  return clamp(odds / (1 + odds));
}

/**
 * Sets each term's belief from the chance that the other terms reach the target with it and without it. Row `i` of the
 * table is the distribution of the sum of the first `i` terms. Returns false if no subset reaches the target.
 */
function updateBeliefs({ target, terms }: Equation, table: Float64Array): boolean {
  const width = widthOf(terms);
  const zero = terms.reduce((sum, { change }) => sum - Math.min(0, change), 0);
  if (zero + target < 0 || zero + target >= width) return false;
  const chances = terms.map((term) => probabilityOf(term.choice, term));
  table.fill(0, 0, (terms.length + 1) * width)[zero] = 1;
  for (const [i, { change }] of terms.entries()) {
    const row = i * width;
    const next = (i + 1) * width;
    const chance = chances[i];
    for (let sum = 0; sum < width; sum++) {
      const mass = table[row + sum];
      if (mass < Number.EPSILON ** 8) continue;
      table[next + sum] += mass * (1 - chance);
      table[next + sum + change] += mass * chance;
    }
  }
  if (table[terms.length * width + zero + target] === 0) return false;
  // The chance that the later terms lead from each sum to the target.
  let reach = new Float64Array(width);
  let earlier = new Float64Array(width);
  reach[zero + target] = 1;
  for (let i = terms.length - 1; i >= 0; i--) {
    const term = terms[i];
    const chance = chances[i];
    let withTerm = 0;
    let withoutTerm = 0;
    for (let sum = 0; sum < width; sum++) {
      const mass = table[i * width + sum];
      if (mass < Number.EPSILON ** 8) {
        earlier[sum] = 0;
        continue;
      }
      withTerm += mass * reach[sum + term.change];
      withoutTerm += mass * reach[sum];
      earlier[sum] = chance * reach[sum + term.change] + (1 - chance) * reach[sum];
    }
    term.belief = DAMPING * term.belief + (1 - DAMPING) * clamp(withTerm / (withTerm + withoutTerm));
    [reach, earlier] = [earlier, reach];
  }
  return true;
}
