import { listBankRequirements, requirementsOf } from '../../system/requirements.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { Scenario } from '../scenario.js';
import type { FieldPath } from '../validate/field-error.js';
import { unknownNameFields } from '../validate/unknown-name.js';

type Mention = [name: unknown, path: FieldPath];

/** Returns the requirements that the scenario, its steps and its `emits` name. They are checked against `system`, if it is given. */
export function resolveRequirements(
  document: ScenarioDocument,
  system: System | undefined,
): Pick<Scenario, 'requirements'> {
  const mentions = [
    ...listOf(document.value.requirements).map((name, i): Mention => [name, ['requirements', i]]),
    ...listOf(document.value.steps).flatMap((step, i) => listMentions(step, ['steps', i])),
    ...listOf(document.value.emits).flatMap((entry, i) => listMentions(entry, ['emits', i])),
  ].filter(([name]) => typeof name === 'string');
  if (mentions.length === 0) return {};
  if (system !== undefined) checkNames(document, mentions, system);
  return { requirements: [...new Set(mentions.map(([name]) => String(name)))] };
}

function listMentions(step: unknown, path: FieldPath): Mention[] {
  const { requirement, together } = Object(step);
  const concurrent = listOf(together).flatMap((one, i) => listMentions(one, [...path, 'together', i]));
  return [[requirement, [...path, 'requirement']], ...concurrent];
}

function checkNames(document: ScenarioDocument, mentions: readonly Mention[], system: System): void {
  // A bank's scenario may also run on a file with members that extends the bank.
  const all = [...requirementsOf(system), ...listBankRequirements(system.specifications)];
  const known = [...new Set(all.map(({ name }) => name))];
  for (const [name, path] of mentions) {
    if (known.length === 0) document.report({ path, message: `${system.name} has no named requirements` });
    else if (!known.includes(String(name)))
      document.report({ path, ...unknownNameFields('requirement', String(name), known) });
  }
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}
