import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parseFindingId } from '../../../checkers/base/finding-id.js';
import { CHECKERS } from '../../../checkers/registry.js';
import type { Requirement } from '../../history/requirement.js';
import { parseEdgeTarget } from '../../system/edge-kinds.js';
import { EXAMPLE_MARK, type MarkProblem, parseMarks } from '../../system/marks.js';
import { isOfNodeProtocol, listBankRequirements } from '../../system/requirements.js';
import type { System } from '../../system/system.js';
import { createScenarioDocument } from '../document.js';
import { listArgumentNames } from '../edges/basis.js';
import { ScenarioError } from '../scenario-error.js';
import { readSourceFile } from '../source-file.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import type { SystemFileSource } from './source.js';

const MAX_PROBLEMS = 20;

/**
 * Reads the requirements in the file that `specification` names. `system` has compiled without errors. Throws a ScenarioError
 * that lists the mistakes in that file.
 */
export function readSpecification(source: SystemFileSource, path: string, system: System): Requirement[] {
  const file = resolve(dirname(source.file), path);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) {
    const expected = 'the path of a Markdown file, relative to the system file';
    source.report({ path: ['specification'], message: `there is no file ${path}`, expected });
    source.throwIfInvalid();
  }
  const text = readSourceFile(file, 'text');
  const document = createScenarioDocument(file, text);
  const marks = parseMarks(text, file, document.reportAt).filter(
    ({ systems }) => systems?.includes(system.name) ?? true,
  );
  const ofBank = listBankRequirements(system.specifications).filter((one) => !isOfNodeProtocol(one));
  const lineOf = (offset: number) => text.slice(0, offset).split('\n').length;
  const fields = Object.keys(system.operations).flatMap((name) => listArgumentNames(system, name));
  const offsets = new Map<string, number>();
  const owners = new Map<string, string>();
  for (const { requirement, offset } of marks) {
    const { name, rules } = requirement;
    const report = (problem: MarkProblem) => document.reportAt(offset, problem);
    if (offsets.has(name))
      report({ message: `line ${lineOf(offsets.get(name)!)} has the id "${name}" too`, expected: 'another id' });
    else offsets.set(name, offset);
    if (ofBank.some((one) => one.name === name))
      report({ message: `${system.specifications!.at(-1)} has a requirement "${name}" too`, expected: 'another id' });
    for (const { field } of (requirement.edges ?? []).map(parseEdgeTarget))
      if (field !== undefined && !fields.includes(field)) report(unknownNameFields('argument', field, fields));
    for (const rule of rules) {
      const problem = findRuleProblem(rule, system);
      if (problem !== undefined) report(problem);
      else if ((owners.get(rule) ?? name) !== name)
        report({
          message: `${rule} already belongs to the requirement "${owners.get(rule)}"`,
          expected: 'each rule in one mark, because a violation quotes one sentence',
        });
      else owners.set(rule, name);
    }
  }
  if (marks.length === 0 && document.problems(1).length === 0)
    document.reportAt(0, {
      message: `this file marks no requirement of ${system.name}`,
      expected: `a sentence such as ${EXAMPLE_MARK}`,
    });
  const problems = document.problems(MAX_PROBLEMS);
  if (problems.length > 0) throw new ScenarioError(problems);
  return marks.map(({ requirement }) => requirement);
}

/** `id` is a checker, a rule, or a rule with the name of an invariant. */
function findRuleProblem(id: string, { checkers = [] }: System): MarkProblem | undefined {
  const all = [...checkers, ...Object.values(CHECKERS)];
  const rules = all.flatMap(({ name, rules }) => Object.keys(rules).map((rule) => `${name}/${rule}`));
  const { rule, name: invariant } = parseFindingId(id);
  const [checker] = rule.split('/');
  if (invariant !== undefined && !rule.startsWith('invariants/'))
    return { message: `${rule} has no named findings`, expected: 'a name only after a rule of invariants' };
  if (rules.includes(rule) || all.some(({ name }) => name === rule)) return undefined;
  const ofChecker = rules.filter((one) => one.startsWith(`${checker}/`));
  if (ofChecker.length > 0) return unknownNameFields('rule', rule, ofChecker);
  const names = all.map(({ name }) => name);
  const problem = unknownNameFields('checker', checker, names);
  const qualified = rules.find((one) => one.endsWith(`/${rule}`));
  return { ...problem, ...(qualified !== undefined && { nearest: qualified }) };
}
