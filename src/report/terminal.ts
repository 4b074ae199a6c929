import type { History } from '../history/history.js';
import { shortProof } from './certificate.js';
import { checkTable } from './check-table.js';
import { paintOf } from './colour.js';
import { forShell, forTerminal } from './escape.js';
import { eventLine } from './event-line.js';
import { hung, hungOnScreen, PAPER, type Page } from './page.js';
import { caveatsOf, isForeseen, missedBy, nameOf, type Report, rulesBroken, spellUnmet, wordsFor } from './report.js';
import { tallyOf } from './tally.js';
import { firstOfEachRule } from './violations.js';
import { counted, duration, grouped, listed } from './words.js';

/**
 * The story of a run in a screenful: what ran, what happened in numbers, a line for every check with what it observed,
 * the violations with their events, and a line to paste that does it again. `history` is undefined where the run
 * broke before there was one.
 */
export function terminal(report: Report, history: History | undefined, page: Page = PAPER): string {
  const parts = [
    heading(report, page),
    history === undefined ? [] : numbers(history, page),
    (report.prints ?? []).filter((line) => line.trim() !== '').flatMap((line) => hungOnScreen('  ', 4, line, page, 2)),
    checkTable(report, page),
    violations(report, history, page),
    unmet(report, history, page),
    conclusion(report, page),
  ];
  return `${parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

function heading(report: Report, page: Page): string[] {
  const title = hungOnScreen('', 2, nameOf(report), page, 0).map(page.paint.strong);
  // Logs of other tools have no nodes.
  const nodes = report.nodes.length === 0 ? '' : ` with ${listed(report.nodes)}`;
  const seed = report.nodes.length === 0 ? '' : `, seed ${report.seed}`;
  return [...title, ...hung('', 2, `${report.system}${nodes} ${report.where}${seed}`, page, 0)];
}

const TRUSTED = 'the broker is your own: who said what was taken on trust';

/** What happened, in numbers. */
export function numbers(history: History, page: Page): string[] {
  const tally = tallyOf(history);
  const outcomes = Object.entries(tally.outcomes).map(([word, n]) => `${grouped(n)} ${forTerminal(word)}`);
  const trouble = [
    tally.held > 0 && `${tally.held} held back`,
    tally.lost > 0 && `${tally.lost} lost`,
    tally.garbled > 0 && `${tally.garbled} garbled`,
  ].filter((part) => part !== false);
  const disturbed = [
    tally.faults > 0 && counted(tally.faults, 'fault'),
    tally.crashes > 0 && counted(tally.crashes, 'crash', 'crashes'),
  ].filter((part) => part !== false);
  const end = history.ending === 'torn' ? 'the history is torn' : tally.settled === false ? 'did not settle' : '';
  // Hand-written and imported logs have no times of their own.
  const span = history.header.host === 'import' ? '' : ` in ${duration(tally.lasted)}`;
  const events = `${counted(tally.events, 'event')}${span}`;
  const messages = `${counted(tally.messages, 'message')}${trouble.length > 0 ? ` (${trouble.join(', ')})` : ''}`;
  const groups = Object.entries(history.header.groups ?? {}).map(
    ([name, { nodes, accounts }]) =>
      `${name} (${nodes.join(', ')}) holds ${accounts.slice(0, 3).join(', ')}${accounts.length > 3 ? ' and more' : ''}`,
  );
  const lines = [
    ...(groups.length === 0 ? [] : [forTerminal(groups.join('; '))]),
    `${counted(tally.operations, 'operation')}${outcomes.length > 0 ? `: ${outcomes.join(', ')}` : ''}`,
    ...(history.header.nodes.length === 0 ? [] : [`${messages}, ${counted(tally.reported, 'local event')}`]),
    [...disturbed, events, end].filter((part) => part !== '').join(', '),
    ...(history.header.identities === 'trusted' && history.header.host === 'nats' ? [TRUSTED] : []),
  ];
  return lines.flatMap((line) => hung('  ', 4, line, page, 2));
}

/** How many violations a screen holds, and how many events of each. `show` tells the rest. */
const VIOLATIONS = 4;
const EVENTS = 6;

function violations(report: Report, history: History | undefined, page: Page): string[] {
  const all = firstOfEachRule(report.checks);
  const lines = all.slice(0, VIOLATIONS).flatMap(({ checker, violation, number, more }) => {
    const name = forTerminal(`${checker}/${violation.rule}`);
    const others = more > 0 ? page.paint.faint(`  and ${more} more like it`) : '';
    return [
      `  ${page.paint.bad(`${number}. ${name}`)}${others}`,
      ...hung('     ', 5, violation.summary, page),
      ...shortProof(report.checks, checker, violation).flatMap((line) => hung('     ', 7, line, page)),
      ...eventLines(history, violation.events, page),
    ];
  });
  const rest = all.slice(VIOLATIONS).map(({ checker, violation, number }) => `${number}. ${checker}/${violation.rule}`);
  return rest.length === 0 ? lines : [...lines, ...hung('  and ', 6, rest.join(', '), page)];
}

function eventLines(history: History | undefined, rows: readonly number[], page: Page): string[] {
  if (history === undefined) return [];
  const indented = { ...page, width: page.width - 4 };
  const lines = rows.slice(0, EVENTS).map((row) => `    ${eventLine(history, row, indented)}`);
  if (rows.length > EVENTS) lines.push(page.paint.faint(`     ... and ${counted(rows.length - EVENTS, 'event')} more`));
  return lines;
}

export function unmet(report: Report, history: History | undefined, page: Page): string[] {
  const title = 'not as the scenario says';
  const shown = report.unmet
    .slice(0, VIOLATIONS)
    .flatMap((one) => [
      ...hungOnScreen(`  ${page.paint.bad(title)}  `, 5, spellUnmet(report, one), page, title.length + 4),
      ...eventLines(history, one.events, page),
    ]);
  const more = report.unmet.length - VIOLATIONS;
  return more > 0 ? [...shown, page.paint.faint(`  and ${more} more`)] : shown;
}

function whatPassed({ checks }: Report): string {
  const passed = checks.filter((check) => check.verdict === 'pass');
  const level = passed.length === 1 ? passed[0]!.options.level : undefined;
  return typeof level === 'string' ? `${level} holds.` : `${counted(passed.length, 'check')} passed.`;
}

/** Where the text of the last lines begins. */
const MARGIN = 6;

function conclusion(report: Report, page: Page): string[] {
  const { broken, silent } = report;
  const lines = headline(report, page);
  const say = (text: string): void => void lines.push(...hung(' '.repeat(MARGIN), MARGIN, text, page));
  for (const caveat of caveatsOf(report)) say(caveat);
  if (broken !== undefined) lines.push(...headed('BROKEN', page.paint.bad, broken, page));
  if (silent !== undefined) say(`The run ended early${report.because.startsWith(silent) ? '' : `: ${silent}`}.`);
  return [...lines, ...whereToLook(report), `again    ${again(report)}`];
}

/** Where the record is, and how to see more of it: to be copied, so that no line is broken. */
export function whereToLook({ history, broken, silent, checks, program, showFlags = [] }: Report): string[] {
  if (history === undefined) return [];
  const lines = [`history  ${forTerminal(history)}`];
  if (broken !== undefined || silent !== undefined)
    lines.push('         What the nodes wrote on stdout and stderr is in the same folder.');
  if (checks.every(({ violations }) => violations.length === 0)) return lines;
  const words = [...program, 'show', history, '--violation', '1', ...showFlags];
  return [...lines, `look     ${words.map(forShell).join(' ')}`];
}

/**
 * What the run came to, in the words of its exit code: PASS stands there only where that is 0, and UNKNOWN only where it is
 * 0 or 3. What a scenario expects in vain comes first, unless a violation is worse news.
 */
export function headline(report: Report, page: Page): string[] {
  const { verdict, expected, unmet, broken, because, onTrust = [] } = report;
  const missed = missedBy(report);
  const say = (text: string): string[] => hung(' '.repeat(MARGIN), MARGIN, text, page);
  if (missed !== undefined) {
    const first = headed('NOT AS EXPECTED', page.paint.bad, sentence(missed), page);
    if (verdict === 'fail') return [...first, ...say(`Else it fails as the scenario expects: ${sentence(because)}`)];
    // What broke is told below, by itself.
    return verdict === 'pass' || broken !== undefined
      ? first
      : [...first, ...say(`Besides, it is undecided: ${sentence(because)}`)];
  }
  if (verdict === 'unknown' && broken !== undefined) return [];
  const word = `${verdict.toUpperCase()}${onTrust.length > 0 ? ', seen from outside' : ''}`;
  const lines = headed(
    word,
    paintOf(verdict, page.paint),
    sentence(verdict === 'pass' ? whatPassed(report) : because),
    page,
  );
  if (expected !== 'pass')
    lines.push(
      ...say(isForeseen(report) ? 'That is what the scenario expects.' : `The scenario expects ${wordsFor(expected)}.`),
    );
  if (unmet.length > 0)
    lines.push(...say(`But ${counted(unmet.length, 'thing')} did not come out as the scenario says.`));
  return lines;
}

/** A line that begins with a word in capitals. */
function headed(word: string, colour: (text: string) => string, text: string, page: Page): string[] {
  return hungOnScreen(`${colour(page.paint.strong(word))}  `, MARGIN, text, page, word.length + 2);
}

function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

/** A run that came out as expected, among many: one line, and below it what qualifies the result. */
export function oneLine(report: Report, page: Page = PAPER): string {
  const rules = report.verdict === 'fail' ? `  as expected: ${rulesBroken(report.checks).join(', ')}` : '';
  const told = `${report.scenario ?? report.system}  (seed ${report.seed}, ${report.where})${rules}`;
  const lines = hungOnScreen(`${page.paint.good(report.verdict.padEnd(7))}  `, 9, told, page);
  // A violation that was expected is there, whatever else was not put to the test.
  const said = report.verdict === 'fail' ? [] : caveatsOf(report);
  const caveats = said.flatMap((caveat) => hung(' '.repeat(9), 11, caveat, page, 9));
  return `${[...lines, ...caveats].join('\n')}\n`;
}

/** A line to paste that does it again. */
export function again(report: Report): string {
  return [...report.program, ...report.again].map(forShell).join(' ');
}
