import { readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { Argument } from 'commander';
import type { Checker } from '../../../checkers/base/checker.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { listEdgeFiles } from '../../app/edge-files.js';
import { inheritedScenarioFiles, scenarioFilesOf } from '../../app/scenario-files.js';
import { findSystemFileArgument, resolveSystemArgument } from '../../app/system-argument.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import { SYSTEMS } from '../../banks/registry.js';
import { planRequirements } from '../../conform/plan-requirements.js';
import { openConformanceScenarios } from '../../conform/select-scenarios.js';
import { escapeTerminal, stringifySafely } from '../../report/escape.js';
import { type TextLayout, wrapText } from '../../report/terminal/layout.js';
import { ownCheckersOf } from '../../run/open-system.js';
import { listVisiblePaths } from '../../support/files/visible-files.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { alignColumns } from '../../support/text/display-width.js';
import { truncateText } from '../../support/text/format-text.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import { FAULTS } from '../../system/faults/registry.js';
import { isDiffFileHeader, splitMutantDiff } from '../../system/mutant-diff.js';
import { requirementsOf } from '../../system/requirements.js';
import type { System } from '../../system/system.js';
import type { AddCommand } from '../command.js';
import { setExtensibleAction } from '../command-extension.js';
import { type CliConsole, layoutFor } from '../console.js';

export interface ListFlags {
  diff?: true;
  json?: true;
}

/** `touchstone list`. Every list comes from a registry, so it is always complete. */
export const addListCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('list')
    .description(
      'list systems, requirements, checkers, rules, faults, scenarios, mutants, mutations or operations, one per line',
    )
    .addArgument(new Argument('<what>', 'what to list').choices([...Object.keys(LISTS), 'requirements']))
    .argument(
      '[name]',
      'for requirements, the system; otherwise list only this entry; for rules also a checker, and for mutants, operations and scenarios also a system; with the path of a system file, list what that system has',
    )
    .option('--diff', 'with mutants, show how each one changes the reference implementation')
    .option('--json', 'with requirements, print them as one JSON document')
    .addHelpText('after', HELP);
  setExtensibleAction(command, console, finish, ([kind, argument], flags: ListFlags) => {
    if (kind !== 'requirements') return printList(kind, LISTS[kind], argument, flags, console);
    rejectDiff(kind, flags);
    console.out(formatRequirements(argument, flags.json === true));
    return 0;
  });
};

/** Returns the rows of a list, each of which starts with a name. `own` is the user's system, if the command names one. */
type ListRows = (own?: System) => string[][];

function rejectDiff(kind: string, { diff }: ListFlags): void {
  if (diff && kind !== 'mutants')
    throw new UsageError('--diff applies only to mutants: touchstone list mutants --diff');
}

/** Prints the rows that `argument` selects, and returns the exit code. Throws UsageError. */
export function printList(
  kind: string,
  listRows: ListRows,
  argument: string | undefined,
  flags: ListFlags,
  console: CliConsole,
): number {
  rejectDiff(kind, flags);
  if (flags.json)
    throw new UsageError('--json applies only to requirements: touchstone list requirements mutex-ledger --json');
  const isFile =
    argument !== undefined &&
    findSystemFileArgument(argument) !== undefined &&
    !(kind === 'scenarios' && listScenarios().some(([path]) => path === argument));
  const [own, wanted] = isFile ? [resolveSystemArgument(argument), undefined] : [undefined, argument];
  const all = listRows(own);
  const rows = wanted === undefined ? all : all.filter((row) => row[0] === wanted || ownerOf(kind, row) === wanted);
  if (rows.length === 0 && wanted !== undefined) {
    if (kind === 'rules' && !wanted.includes('/')) throw unknownValueError('checker', wanted, Object.keys(CHECKERS));
    throw unknownValueError(kind.slice(0, -1), wanted, [...new Set(all.map(([name]) => name!))]);
  }
  if (flags.diff) {
    const layout = layoutFor(console, 'out');
    console.out(rows.map(([name, system]) => formatMutantDiff(own ?? SYSTEMS[system!]!, name!, layout)).join('\n'));
    return 0;
  }
  for (const line of alignColumns(rows, 'left')) console.out(`${escapeTerminal(line)}\n`);
  return 0;
}

const LISTS: Readonly<Record<string, ListRows>> = {
  systems: (own) => systemsToList(own).map((system) => [system.name, describeSystem(system)]),
  checkers: (own) => checkersToList(own).map(({ name, says: description }) => [name, description]),
  rules: (own) =>
    checkersToList(own).flatMap(({ name, rules }) =>
      Object.entries(rules).map(([rule, { says: description }]) => [`${name}/${rule}`, description]),
    ),
  faults: () => Object.values(FAULTS).map(({ name, says: description }) => [name, description]),
  scenarios: listScenarios,
  mutants: (own) =>
    systemsToList(own).flatMap((system) =>
      Object.entries(system.mutants).map(([name, { kills, breaks = kills.join(', '), bug }]) => [
        name,
        system.name,
        breaks === '' ? bug : `${breaks}: ${bug}`,
      ]),
    ),
  operations: (own) =>
    systemsToList(own).flatMap(({ name: system, operations }) =>
      Object.entries<ClientOperation>(operations).map(([name, { says: description, arguments: schema }]) => [
        `${name}${formatArguments(schema)}`,
        system,
        description,
      ]),
    ),
};

/** Lists a system's requirements, each with its level, its sentence and its scenarios. */
function formatRequirements(nameOrPath: string | undefined, isJson: boolean): string {
  const system = nameOrPath === undefined ? undefined : resolveSystemArgument(nameOrPath);
  const hasAny = system !== undefined && requirementsOf(system).length > 0;
  const requirements = hasAny ? planRequirements(system, openConformanceScenarios(system)) : [];
  if (requirements.length === 0) {
    const problem = system === undefined ? 'name a system' : `${system.name} has no named requirements`;
    const banks = Object.values(SYSTEMS).flatMap(({ name, specifications }) => (specifications ? name : []));
    throw new UsageError(
      `${problem}. Use "touchstone list requirements SYSTEM" with one of: ${banks.join(', ')}, or a system file that has a "specification".`,
    );
  }
  if (isJson) return `${stringifySafely({ system: system!.name, requirements }, 2)}\n`;
  const rows = requirements.map(({ name, level, sentence, scenarios, rules, whyUntested }) => {
    const byRules = rules.length === 0 ? 'no scenario names it' : `every run that checks ${rules.join(' or ')}`;
    const tests = whyUntested === undefined ? scenarios.join(', ') || byRules : `not tested: ${whyUntested}`;
    return [name, level, `${sentence} (${tests})`];
  });
  return alignColumns(rows, 'left')
    .map((line) => `${escapeTerminal(line)}\n`)
    .join('');
}

function describeSystem({ says, program, node, spec }: System): string {
  return (program ?? node ?? spec.members) === undefined ? `${says} (needs --node)` : says;
}

function systemsToList(own: System | undefined): System[] {
  return own === undefined ? Object.values(SYSTEMS) : [own];
}

/** For a user's system, lists the checkers that it runs by default. */
function checkersToList(own: System | undefined): Checker[] {
  if (own === undefined) return Object.values(CHECKERS);
  return own.spec.checks.flatMap((name) => ownCheckersOf(own).get(name) ?? CHECKERS[name] ?? []);
}

/** Formats an operation's arguments as a step writes them, such as `: {to, amount}`. Optional ones end with `?`. */
function formatArguments(schema: { properties?: object; required?: readonly string[] }): string {
  const names = Object.keys(schema.properties ?? {});
  const all = names.map((name) => (schema.required?.includes(name) ? name : `${name}?`));
  return all.length === 0 ? '' : `: {${all.join(', ')}}`;
}

/** Returns the checker that a rule belongs to, or the system that a mutant, operation or scenario belongs to. */
function ownerOf(kind: string, [name, second]: readonly string[]): string | undefined {
  if (kind === 'rules') return name!.split('/')[0];
  if (kind === 'mutants' || kind === 'operations') return second;
  return kind === 'scenarios' ? basename(dirname(name!)) : undefined;
}

const HELP = `
Examples:
  touchstone list requirements mutex-ledger  # what a node must and should do, and the scenarios that test it
  touchstone list checkers
  touchstone list rules              # every rule as checker/rule, with its description
  touchstone list rules exactly-once
  touchstone list operations         # the operations that clients can invoke, with their arguments
  touchstone list operations ./lock.yaml
  touchstone list mutants            # each mutant's name, system, violated rules and planted bug
  touchstone list mutants mutex-ledger
  touchstone list mutants --diff     # each planted bug as a diff against the reference implementation
  touchstone list mutants stale-replies --diff
  touchstone list mutations          # the changes that selftest makes to a history, and the rules that must detect them
  touchstone run $(touchstone list scenarios | cut -d ' ' -f 1) --sim
`;

/** Formats a mutant's description, the rules that it violates, and its diff. */
function formatMutantDiff(system: System, name: string, layout: TextLayout): string {
  const { bug, kills, breaks = kills.join(', '), diff = '' } = system.mutants[name]!;
  const { bold, good, bad, dim } = layout.palette;
  const changes = splitMutantDiff(diff).map((line) => {
    if (isDiffFileHeader(line)) return `  ${line}`;
    const color = line.startsWith('-') ? bad : line.startsWith('+') ? good : dim;
    return line === '' ? '' : `  ${color(line)}`;
  });
  const rules = breaks === '' ? [] : wrapText('  violates ', 11, escapeTerminal(breaks), layout);
  return [
    bold(`${system.name}/${name}`),
    ...wrapText('  ', 2, escapeTerminal(bug), layout),
    ...rules,
    '',
    ...changes,
    '',
  ].join('\n');
}

/** Lists the bundled scenarios, or those of a user's system: the path, relative to the current directory, and the title. An edge scenario has a name instead. */
function listScenarios(own?: System): string[][] {
  const folder = join(PACKAGE_ROOT, 'scenarios');
  const bundled = listVisiblePaths(folder).filter((file) => file.endsWith('.yaml'));
  const files =
    own === undefined
      ? bundled.map((file) => join(folder, file))
      : [...inheritedScenarioFiles(own), ...scenarioFilesOf(own)];
  const written = files.map((file) => {
    const path = relative(process.cwd(), file);
    const text = readFileSync(file, 'utf8');
    return [path, truncateText(escapeTerminal(/^scenario:\s*(.*?)\s*$/m.exec(text)?.[1] ?? ''), 80)];
  });
  const edges = systemsToList(own)
    .flatMap((system) => listEdgeFiles(system))
    .map(({ system, name, title }) => [own === undefined ? `${system}/${name}` : name, title]);
  return [...written, ...edges];
}
