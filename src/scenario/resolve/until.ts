import { isServiceCondition, SERVICE_CONDITIONS } from '../../history/event.js';
import type { ScopedRole } from '../../history/groups.js';
import type { ScenarioDocument } from '../document.js';
import type { ScenarioStep } from '../scenario.js';
import type { FieldPath } from '../validate/field-error.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import type { KnownNames } from './known-names.js';
import { resolveTriggerPattern } from './triggers.js';

type RawMap = Record<string, unknown>;

export interface UntilContext {
  document: ScenarioDocument;
  known: KnownNames;
  roles: Readonly<Record<string, ScopedRole>>;
  /** The aliases defined so far, each with the nodes that it may come to stand for. */
  aliases: Map<string, readonly string[]>;
  /** The step that has defined each alias, as JSON. An equal step may define it again. */
  aliasSteps: Map<string, string>;
  /** The words that cannot be aliases, because they have another meaning. */
  reserved: readonly string[];
}

/** Resolves a step that waits for a condition, and defines its aliases. */
export function resolveUntilStep(context: UntilContext, step: RawMap, path: FieldPath): ScenarioStep {
  const { document, known, roles } = context;
  const { until, as, others } = step as { until: string | RawMap; as?: string; others?: string[] };
  // A system may have a role of that name.
  const isState = until === 'settled' || (isServiceCondition(until) && !Object.hasOwn(roles, until));
  const roleKey = ['among', 'as', 'others'].find((key) => key in step);
  if (roleKey !== undefined && (isState || typeof until !== 'string')) {
    const message = `"${roleKey}" applies only to a step that waits for a role`;
    document.report({ path: [...path, roleKey], key: true, message, expected: `the step without "${roleKey}"` });
  }
  if (isState) return { until };
  if (typeof until !== 'string') {
    // `init_ok` shows that a node has restarted.
    const messages = known.messages.length === 0 ? [] : [...new Set([...known.messages, 'init_ok'])];
    const names = { ...known, messages, aliases: [...context.aliases.keys()] };
    return { until: { pattern: resolveTriggerPattern(document, names, until, [...path, 'until']) } };
  }
  const isKnown = Object.hasOwn(roles, until);
  if (!isKnown && !known.areRolesUnknown)
    document.report({
      path: [...path, 'until'],
      ...unknownNameFields('condition', until, ['settled', ...SERVICE_CONDITIONS, ...Object.keys(roles)]),
    });
  const eligible = roles[until]?.among ?? known.nodes;
  const among = (step.among as string[] | undefined) ?? eligible;
  if (step.among !== undefined) checkCandidates(context, among, eligible, [...path, 'among']);
  if (others !== undefined && others.length >= among.length)
    document.report({
      path: [...path, 'others'],
      message: `too many names: only ${among.length - 1} of the ${among.length} nodes will not hold the role`,
      expected: 'at most one name for each of the other nodes',
    });
  if (as !== undefined) defineAlias(context, step, as, eligible, [...path, 'as']);
  for (const [i, name] of (others ?? []).entries()) defineAlias(context, step, name, eligible, [...path, 'others', i]);
  return { until: { role: until, among }, ...(as !== undefined && { as }), ...(others && { others }) };
}

function checkCandidates(
  { document, aliases }: UntilContext,
  among: readonly string[],
  eligible: readonly string[],
  path: FieldPath,
): void {
  const eligibleAliases = [...aliases].filter(([, nodes]) => nodes.some((node) => eligible.includes(node)));
  const valid = [...eligible, ...eligibleAliases.map(([name]) => name)];
  for (const [i, name] of among.entries()) {
    if (!valid.includes(name)) document.report({ path: [...path, i], ...unknownNameFields('candidate', name, valid) });
  }
}

function defineAlias(
  context: UntilContext,
  step: RawMap,
  name: string,
  nodes: readonly string[],
  path: FieldPath,
): void {
  const { document, aliases, aliasSteps, reserved } = context;
  const definition = JSON.stringify([step, path.slice(2)]);
  if (aliases.has(name) && aliasSteps.get(name) !== definition)
    document.report({ path, message: `the alias "${name}" is already defined`, expected: 'a unique name' });
  else if (reserved.includes(name))
    document.report({
      path,
      message: `"${name}" already names a node, client, role, message, event or fault`,
      expected: 'another name, such as old-leader',
    });
  else aliases.set(name, nodes);
  aliasSteps.set(name, definition);
}
