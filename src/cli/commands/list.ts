import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { Argument } from 'commander';
import { CHECKERS } from '../../../checkers/registry.js';
import { UsageError, unknownNameError } from '../../app/usage-error.js';
import { FAULTS } from '../../faults/registry.js';
import { escapeTerminal } from '../../report/escape.js';
import { truncateText } from '../../report/format.js';
import { type TextLayout, wrapText } from '../../report/terminal/layout.js';
import type { ClientOperation } from '../../run/workload/operation.js';
import { HISTORY_MUTATIONS, type HistoryMutation } from '../../selftest/mutations/catalog.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { isDiffFileHeader, splitMutantDiff } from '../../systems/mutant-diff.js';
import { SYSTEMS } from '../../systems/registry.js';
import type { AddCommand } from '../command.js';
import { layoutFor } from '../console.js';

/** `touchstone list`: what there is, from the registries, one line an item, name first. */
export const addListCommand: AddCommand = (program, console, finish) => {
  program
    .command('list')
    .description('lists what this version knows, one line an item, name first')
    .addArgument(new Argument('<what>', 'what to list').choices(Object.keys(LISTS)))
    .argument('[name]', 'only what has this name; of mutants, operations and scenarios also those of a system')
    .option('--diff', 'of mutants: the lines of the reference that each changes')
    .addHelpText('after', HELP)
    .action((kind: keyof typeof LISTS, wanted: string | undefined, { diff }: { diff?: true }) => {
      const all = LISTS[kind]();
      const rows =
        wanted === undefined ? all : all.filter((row) => row[0] === wanted || systemOf(kind, row) === wanted);
      if (rows.length === 0 && wanted !== undefined) {
        throw unknownNameError(kind.slice(0, -1), wanted, [...new Set(all.map(([name]) => name!))]);
      }
      if (diff) {
        if (kind !== 'mutants') throw new UsageError(`--diff is for mutants: touchstone list mutants --diff`);
        const layout = layoutFor(console, 'out');
        console.out(rows.map(([name, system]) => formatMutantDiff(system!, name!, layout)).join('\n'));
        return finish(0);
      }
      const columns = rows[0]?.length ?? 0;
      const widths = Array.from({ length: columns }, (_, c) => Math.max(...rows.map((row) => row[c]!.length)));
      for (const row of rows)
        console.out(`${row.map((cell, c) => (c === columns - 1 ? cell : cell.padEnd(widths[c]!))).join('  ')}\n`);
      finish(0);
    });
};

const LISTS = {
  systems: () => Object.values(SYSTEMS).map(({ name, says: description }) => [name, description]),
  checkers: () => Object.values(CHECKERS).map(({ name, says: description }) => [name, description]),
  faults: () => Object.values(FAULTS).map(({ name, says: description }) => [name, description]),
  scenarios: listScenarios,
  mutants: () =>
    Object.values(SYSTEMS).flatMap((system) =>
      Object.entries(system.mutants).map(([name, { kills, bug }]) => [
        name,
        system.name,
        `${kills.join(', ')}: ${bug}`,
      ]),
    ),
  mistakes: () =>
    Object.entries<HistoryMutation>(HISTORY_MUTATIONS).map(([name, { says: description, detectedBy: found }]) => [
      name,
      found.join(', '),
      description,
    ]),
  operations: () =>
    Object.values(SYSTEMS).flatMap(({ name: system, operations }) =>
      Object.entries<ClientOperation>(operations).map(([name, { says: description, arguments: schema }]) => [
        `${name}${formatArguments(schema)}`,
        system,
        description,
      ]),
    ),
} satisfies Record<string, () => string[][]>;

/** What stands behind an operation's name in a step, such as `: {to, amount}`; a question mark follows what may be left out. */
function formatArguments(schema: { properties?: object; required?: readonly string[] }): string {
  const names = Object.keys(schema.properties ?? {});
  const all = names.map((name) => (schema.required?.includes(name) ? name : `${name}?`));
  return all.length === 0 ? '' : `: {${all.join(', ')}}`;
}

/** Whose mutant, operation or scenario a row tells of. */
function systemOf(kind: keyof typeof LISTS, [name, second]: readonly string[]): string | undefined {
  if (kind === 'mutants' || kind === 'operations') return second;
  return kind === 'scenarios' ? basename(dirname(name!)) : undefined;
}

const HELP = `
Examples:
  touchstone list checkers
  touchstone list operations         # what a scenario's clients can do, and what each operation takes
  touchstone list mutants            # name, system, the rules that kill it, and what the bug is
  touchstone list mutants mutex-ledger
  touchstone list mutants --diff     # the bugs themselves, as changes of our nodes
  touchstone list mutants stale-replies --diff
  touchstone list mistakes           # what selftest changes in a history, who has to find it, and what it is
  touchstone run $(touchstone list scenarios | cut -d ' ' -f 1) --sim
`;

/** What a mutant is about, and what it changes. */
function formatMutantDiff(system: string, name: string, layout: TextLayout): string {
  const { bug, kills, diff = '' } = SYSTEMS[system]!.mutants[name]!;
  const { bold: strong, good, bad, dim: faint } = layout.palette;
  const changes = splitMutantDiff(diff).map((line) => {
    if (isDiffFileHeader(line)) return `  ${line}`;
    const color = line.startsWith('-') ? bad : line.startsWith('+') ? good : faint;
    return line === '' ? '' : `  ${color(line)}`;
  });
  const rules = wrapText('  breaks ', 9, kills.join(', '), layout);
  return [strong(`${system}/${name}`), ...wrapText('  ', 2, bug, layout), ...rules, '', ...changes, ''].join('\n');
}

/** The scenarios that come with us: path from here, and title. */
function listScenarios(): string[][] {
  const folder = join(PACKAGE_ROOT, 'scenarios');
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.yaml'))
    .sort()
    .map((file) => {
      const path = relative(process.cwd(), join(folder, file));
      const text = readFileSync(join(folder, file), 'utf8');
      return [path, truncateText(escapeTerminal(/^scenario:\s*(.*?)\s*$/m.exec(text)?.[1] ?? ''), 80)];
    });
}
