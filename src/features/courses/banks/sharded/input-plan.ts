import {
  type AssignmentFile,
  AssignmentInputError,
  type InputSettings,
  type OutputWarning,
} from '../../course/assignment.js';
import {
  type BankLayout,
  formatShapeFlags,
  inferBankLayouts,
  shapeOfBank,
  warnOfUnknownAccount,
} from './bank-layout.js';
import { isReshardCommand, MAX_INPUT_ROWS, parseTransferSets, type TransferSet } from './input-parser.js';

/** Decides which sets of an assignment input are run or checked, and on which bank. */

/** What the meaning of an input depends on. */
export interface InputRules {
  items: number;
  /** Whether each set starts from the initial balances. Otherwise it continues from the previous set. */
  resetsBetweenSets: boolean;
  /** Whether PrintReshard and ExecuteReshard are commands. */
  canReshard: boolean;
}

/** Sets that follow each other on one bank, from the initial balances. */
export interface SetSeries {
  bank: BankLayout;
  sets: TransferSet[];
}

/** Parses an input and divides all of its sets into series. Throws AssignmentInputError. */
export function parseSetSeries({ text, file }: AssignmentFile, rules: InputRules, settings: InputSettings = {}) {
  const all = parseTransferSets(text, file, MAX_INPUT_ROWS);
  const selected = selectSets(all, file, settings);
  const unsupported = rules.canReshard
    ? undefined
    : selected.flatMap(({ commands }) => commands).find(isReshardCommand);
  if (unsupported !== undefined)
    throw new AssignmentInputError(
      file,
      unsupported.line,
      'this system cannot reshard: remove the command, or use --system paxos-bank',
    );
  // All sets count, so that a selection does not change the bank of a set.
  const banks = inferBankLayouts(rules.items, all, file, settings);
  const carriesOver = !rules.resetsBetweenSets || banks[0].hasLetters;
  const series: SetSeries[] = [];
  for (const [i, set] of all.entries()) {
    if (carriesOver && banks[i] === banks[i - 1]) series.at(-1)!.sets.push(set);
    else series.push({ bank: banks[i], sets: [set] });
  }
  const chosen = new Set(selected);
  const selectedSeries = series
    .map(({ bank, sets }) => ({ bank, sets: sets.filter((set) => chosen.has(set)) }))
    .filter(({ sets }) => sets.length > 0);
  /** Returns the sets that are not among `sets`, although the balances of one of those depend on them. */
  const findOmitted = (sets: readonly TransferSet[]) =>
    carriesOver ? all.slice(0, all.indexOf(sets.at(-1)!)).filter((set) => !sets.includes(set)) : [];
  return { all, banks, series: selectedSeries, carriesOver, findOmitted };
}

function selectSets(all: TransferSet[], file: string, { sets: ranges }: InputSettings): TransferSet[] {
  if (ranges === undefined) return all;
  const isIn = ({ name }: TransferSet, [first, last]: readonly [number, number]) =>
    first <= Number(name) && Number(name) <= last;
  const empty = ranges.find((range) => !all.some((set) => isIn(set, range)));
  if (empty === undefined) return all.filter((set) => ranges.some((range) => isIn(set, range)));
  const why = `the input has no set ${[...new Set(empty)].join(' to ')}. To select all that it has, pass --sets ${formatSetRanges(all)}`;
  throw new AssignmentInputError(file, 1, why);
}

/** Returns the runs of an input, each with the notes that its report must carry. Throws AssignmentInputError. */
export function planInputRuns(input: AssignmentFile, rules: InputRules, settings?: InputSettings) {
  const { all, banks, series, findOmitted } = parseSetSeries(input, rules, settings);
  const hasOneBank = new Set(banks).size === 1;
  const selected = series.flatMap(({ sets }) => sets);
  return series.map(({ bank, sets }) => {
    const omitted = findOmitted(sets);
    const notes = [
      ...(selected.length < all.length ? [`the run covers only ${nameSets(selected)} of the input`] : []),
      ...(bank.isAssumed || hasOneBank ? warnOfGuessedBank({ bank, sets }) : []),
      ...(omitted.length > 0 ? [`the balances do not include the transfers of ${nameSets(omitted)}`] : []),
      ...warnOfUnknownAccount(bank, sets),
    ];
    return { bank, sets, notes };
  });
}

/**
 * Plans the check of an output. A check covers one bank, and the output may also hold sets that it leaves out. Throws
 * AssignmentInputError.
 */
export function planOutputCheck(
  input: AssignmentFile,
  rules: InputRules,
  settings: InputSettings,
  warn: OutputWarning,
) {
  const { all, banks, series, carriesOver, findOmitted } = parseSetSeries(input, rules, settings);
  const main = series.find(({ bank }) => !bank.isAssumed) ?? series[0];
  const { bank } = main;
  const isChecked = (one: SetSeries) => (carriesOver ? one === main : one.bank === bank);
  const chosen = series.filter(isChecked).flatMap(({ sets }) => sets);
  const skipped = series.filter((one) => !isChecked(one));
  if (skipped.length > 0) {
    const names = nameSets(skipped.flatMap(({ sets }) => sets));
    const why = `skipped ${names}, because the input changes the size of the bank and a check covers one bank`;
    const others = skipped[0].bank.isAssumed ? `. ${suggestBank(skipped[0])}` : '';
    const flags = `--sets ${formatSetRanges(chosen)}${bank.usualShape ? ` ${formatShapeFlags(bank.usualShape)}` : ''}`;
    warn(`${why}. For a verdict on ${nameSets(chosen)} alone, pass ${flags}${others}`, 'pass');
  }
  for (const warning of warnOfGuessedBank({ bank, sets: chosen })) warn(warning, 'fail');
  for (const warning of warnOfUnknownAccount(bank, chosen)) warn(warning);

  /** Returns the sets to check, with their lines. `split` assigns all lines of the output to the given sets. */
  function selectPrinted<Line>(split: (sets: readonly TransferSet[]) => Line[][]) {
    let printedOf = new Map(split(all).map((lines, i) => [all[i], lines]));
    const isShown = (set: TransferSet) => printedOf.get(set)!.length > 0;
    const hasOthers = all.some((set) => isShown(set) && !chosen.includes(set));
    if (hasOthers && !chosen.every(isShown)) {
      // The program may have run only the chosen sets, and numbered them by itself or not at all.
      warn(`the output does not show clearly which of its lines belong to ${nameSets(chosen)}`, 'fail');
      printedOf = new Map(all.map((set) => [set, []]));
      for (const [i, lines] of split(chosen).entries()) printedOf.set(chosen[i], lines);
    }
    const isPredecessor = (set: TransferSet) =>
      isShown(set) && banks.slice(all.indexOf(set), all.indexOf(chosen.at(-1)!)).every((other) => other === bank);
    const added = findOmitted(chosen).filter(isPredecessor);
    const sets = all.filter((set) => chosen.includes(set) || added.includes(set));
    const omitted = findOmitted(sets);
    if (added.length > 0) warn(`also checked ${nameSets(added)}, because balances carry over to later sets`);
    if (omitted.length > 0)
      warn(
        `assumed that the balances do not include the transfers of ${nameSets(omitted)}, which is not certain`,
        'fail',
      );
    if (sets.length < all.length && skipped.length === 0) warn(`the check covers only ${nameSets(sets)} of the input`);
    return { sets, printedBySet: sets.map((set) => printedOf.get(set)!) };
  }

  return { all, bank, selectPrinted };
}

/** Returns a warning if the program may have had another bank, on which other results are right. */
function warnOfGuessedBank(series: SetSeries): string[] {
  const { bank } = series;
  if (bank.isAssumed) return [`${describeAssumedBank(series)}. ${suggestBank(series)}`];
  if (bank.usualShape === undefined) return [];
  const shape = shapeOfBank(bank);
  const guess = `the sets list different numbers of nodes, so ${shape.clusters} clusters of ${shape.size} nodes are assumed`;
  const other =
    shape.size === bank.usualShape.size
      ? ''
      : `. If only the largest sets are for such a bank, pass ${formatShapeFlags(bank.usualShape)}`;
  return [`${guess}. To confirm that, pass ${formatShapeFlags(shape)}${other}`];
}

export function describeAssumedBank({ bank, sets }: SetSeries): string {
  const { clusters, size } = shapeOfBank(bank);
  const shape = `${clusters} clusters of ${size} nodes, with ${bank.config.items} accounts`;
  return `the bank of the other sets does not fit ${nameSets(sets)}, so another is assumed: ${shape}`;
}

function suggestBank({ bank, sets }: SetSeries): string {
  const flags = `--sets ${formatSetRanges(sets)} ${formatShapeFlags(shapeOfBank(bank))} --config items=${bank.config.items}`;
  return `To state the bank of ${nameSets(sets)}, pass flags such as ${flags}`;
}

function nameSets(sets: readonly TransferSet[]): string {
  return `${sets.length === 1 ? 'set' : 'sets'} ${formatSetRanges(sets)}`;
}

/** Formats sets as `--sets` takes them: `1,3,5-7`. */
function formatSetRanges(sets: readonly TransferSet[]): string {
  const numbers = [...new Set(sets.map(({ name }) => Number(name)))].sort((a, b) => a - b);
  const firsts = numbers.filter((number, i) => numbers[i - 1] !== number - 1);
  const lasts = numbers.filter((number, i) => numbers[i + 1] !== number + 1);
  return firsts.map((first, i) => (first === lasts[i] ? first : `${first}-${lasts[i]}`)).join(',');
}
