import { basename } from 'node:path';
import type { Obligation } from '../../checkers/base/obligation.js';
import { fileOfScenarioPath } from '../support/scenario-path.js';
import type { ScenarioDocument } from './document.js';
import { parseCheckEntry } from './resolve/checks.js';
import type { Scenario } from './scenario.js';
import { listSectionRequests } from './section.js';
import { formatFieldPath } from './system-file/source.js';
import type { FieldPath } from './validate/field-error.js';

/** Returns the line of each key that can be the source of an obligation. */
export function listSourceLines(document: ScenarioDocument): Record<string, number> {
  const { value } = document;
  const itemsOf = (list: unknown) => (Array.isArray(list) ? list : []);
  const paths: FieldPath[] = [
    ...Object.keys(value).map((key) => [key]),
    ...['faults', 'steps'].flatMap((key) => itemsOf(value[key]).map((_, i) => [key, i])),
    ['workload', 'mix'],
    ...itemsOf(Object(value.workload).periods).map((_, i) => ['workload', 'periods', i]),
  ];
  return Object.fromEntries([
    // The system has a default for these.
    ...['nodes', 'limits', 'faults'].map((key) => [key, document.lineOf(['system'])]),
    ...paths.map((path) => [formatFieldPath(path), document.lineOf(path)]),
    ...itemsOf(value.checks).map((check, i) => [
      `checks.${parseCheckEntry(check).name}`,
      document.lineOf(['checks', i]),
    ]),
  ]);
}

/** Replaces keys and positions with `FILE:LINE`. A history does not record lines, so that a comment does not change it. */
export function locateObligations(
  obligations: readonly Obligation[],
  { file, lines }: Pick<Scenario, 'file' | 'lines'>,
): Obligation[] {
  return obligations.map((one) => {
    const line = lines && (lines[one.source] ?? /^(\d+):\d+$/.exec(one.source)?.[1]);
    return line === undefined ? one : { ...one, source: `${basename(fileOfScenarioPath(file))}:${line}` };
  });
}

/** Returns the parts of a scenario that results refer to by their position in its file. */
export function locatedPartsOf(
  scenario: Pick<Scenario, 'steps' | 'emits' | 'finally' | 'targets' | 'plans'>,
): { where: string }[] {
  const { steps = [], emits = [], finally: states = [], targets = [] } = scenario;
  const leaves = steps.flatMap((step): object[] => ('together' in step ? step.together : [step]));
  const requests = listSectionRequests(scenario);
  return [...leaves, ...requests, ...emits, ...states, ...targets].filter(
    (part): part is { where: string } => 'where' in part,
  );
}
