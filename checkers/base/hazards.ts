/**
 * A checker's `needs` say whether a history has anything to examine. A hazard is more: a situation in which a wrong
 * implementation would show, such as two nodes that want one lock. A check that held in a run without its hazard is not
 * exercised either. That leaves a run undecided only if the check was named, or if no other check decided.
 */

import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import type { Verdict } from './verdict.js';

type Fields = Record<string, unknown>;

export interface MissedHazard {
  /** What never happened, as a clause. */
  why: string;
  /** The keys of a scenario that bring it about. A number is a minimum. */
  settings: { nodes?: number; workload: Fields; network?: Fields; config?: Fields };
}

/** Returns the verdict of a check that held without its hazard. A log has no scenario to improve, so it keeps its pass. */
export function withoutHazard(passed: Verdict, history: History, { why, settings }: MissedHazard): Verdict {
  const { scenario, host } = history.header;
  if (!scenario || host === 'import') return passed;
  const exerciseWith = listMissingLines(history, settings);
  return {
    ...passed,
    verdict: 'unknown',
    reason: 'vacuous',
    why,
    remedy: formatRemedy(history, exerciseWith, listPacingKeys(history, settings)),
    exerciseWith,
    coverage: { ...passed.coverage, warnings: passed.coverage.warnings.filter((warning) => warning !== why) },
  };
}

/** Returns the remedy of a check that had nothing to examine. Its workload may also be too short, or lack an operation. */
export function adviseOnIdleCheck(history: History, { settings }: MissedHazard): string | undefined {
  const { scenario, host } = history.header;
  if (!scenario || host === 'import') return undefined;
  const own = workloadOf(history);
  const isShort = Number(own.operations) < DEFAULT_OPERATIONS;
  const workload = { ...settings.workload, ...(isShort && { operations: DEFAULT_OPERATIONS }) };
  const replaced = [...listPacingKeys(history, settings), ...('mix' in own ? ['mix'] : [])];
  return formatRemedy(history, listMissingLines(history, { ...settings, workload }), replaced);
}

function formatRemedy({ header }: History, lines: readonly string[], replacedKeys: readonly string[]): string {
  const quote = (texts: readonly string[]) => texts.map((text) => `"${text}"`).join(' and ');
  if (!('workload' in Object(header.scenario))) return `set ${quote(lines)} in place of the steps`;
  return `set ${quote(lines)}${replacedKeys.length > 0 ? `, and remove ${quote(replacedKeys)}` : ''}`;
}

const workloadOf = ({ header }: History): Fields => Object(Object(header.scenario).workload);

/** Returns the keys of the workload that keep its clients from sending at once, if the hazard needs that. They rule out `think`. */
function listPacingKeys(history: History, { workload }: MissedHazard['settings']): string[] {
  return 'think' in workload ? ['rate', 'pace'].filter((key) => key in workloadOf(history)) : [];
}

/** Whether every safety rule was checked and none was violated, with or without the hazard. */
export function hasHeld({ verdict, exerciseWith }: Pick<Verdict, 'verdict' | 'exerciseWith'>): boolean {
  return verdict === 'pass' || exerciseWith !== undefined;
}

/** Returns a verdict as the obligations of its run count it. */
export function countAsPassIfHeld(check: Verdict): Verdict {
  const { reason: _, ...rest } = check;
  return hasHeld(check) ? { ...rest, verdict: 'pass' } : check;
}

const DEFAULT_OPERATIONS = 100;

/** Returns a line of YAML for each key that the scenario lacks. If it has them all, the run was too short. */
function listMissingLines({ header }: History, { nodes = 1, ...sections }: MissedHazard['settings']): string[] {
  const scenario: Record<string, Fields | undefined> = Object(header.scenario);
  // Fill in the values that the run had although the scenario omits them, so that they do not count as missing.
  const workload: Fields = {
    think: scenario.workload?.rate === undefined ? '0ms' : undefined,
    clients: scenario.workload && header.clients.length,
    ...scenario.workload,
  };
  const current: typeof scenario = { ...scenario, workload };
  const lines = Object.entries(sections).flatMap(([section, fields]) => {
    const missing = Object.entries(fields).filter(([key, wanted]) => !satisfies(current[section]?.[key], wanted));
    const isNewWorkload = section === 'workload' && scenario.workload === undefined;
    return missing.length > 0 || isNewWorkload ? `${section}: ${formatFlow(Object.fromEntries(missing))}` : [];
  });
  if (header.nodes.length < nodes)
    lines.unshift(`${traitsOf(header.spec).faultHosts.targets}: {count: ${Math.max(nodes, 3)}}`);
  if (lines.length > 0) return lines;
  const length = workload.duration ?? workload.episodes;
  if (length !== undefined) return [`seed: ${Number(header.seed) + 1}`];
  return [`workload: {operations: ${10 * Number(workload.operations ?? DEFAULT_OPERATIONS)}}`];
}

function satisfies(value: unknown, wanted: unknown): boolean {
  return typeof wanted === 'number' ? Number(value) >= wanted : formatFlow(value) === formatFlow(wanted);
}

/** Formats a value in YAML's flow style. Its texts must need no quotes. */
function formatFlow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatFlow).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = Object.entries(value).map(([key, one]) => `${key}: ${formatFlow(one)}`);
  return `{${entries.join(', ')}}`;
}
