import type { SystemSpec } from '../../../src/history/header.js';
import { didYouMean } from '../../../src/support/text/did-you-mean.js';
import type { OperationFields } from '../../evidence/calls/operation-fields.js';
import type { MappedCall, Meaning } from './unread-fields.js';

/**
 * Describes the renamed arguments that look like mistakes: another operation sends the argument under another name, or
 * the name looks like a typo of the checker's own. Only the node knows which name is right.
 */
export function describeSuspectRenames(calls: readonly MappedCall[]): string[] {
  const operations = [...new Map(calls.map((call) => [call.name, call])).values()];
  return operations.flatMap(({ place, name, args, fields, rename }) =>
    Object.entries(rename).flatMap(([field, wire]) => {
      if (wire === field || !(field in args) || (field !== 'key' && !fields!.args?.includes(field))) return [];
      const other = operations.find((one) => field in one.args && (one.rename[field] ?? field) !== wire);
      if (other === undefined && didYouMean(wire, [field]) === undefined) return [];
      const doubt = other ? `but "${other.name}" sends it as "${other.rename[field] ?? field}"` : 'which may be a typo';
      return `${place}: "rename" sends the "${field}" of "${name}" as "${wire}", ${doubt}. Check that the node reads "${wire}"`;
    }),
  );
}

/** Checkers distinguish the keys 0 and "0", but a node that keeps them in a JavaScript object does not. */
export function meaningAsOneKeyType(calls: readonly MappedCall[]): Meaning[] {
  const withType = (type: string) => calls.filter(({ args }) => typeof args.key === type);
  const numbers = withType('number');
  const strings = withType('string');
  const byText = new Map(numbers.map((call) => [String(call.args.key), call]));
  const asString = strings.find(({ args }) => byText.has(String(args.key)));
  if (asString === undefined) return [];
  const { key } = asString.args;
  const asNumber = byText.get(String(key))!;
  const why = `${asString.place}: "${asString.name}" has the string "${key}" as its key, and "${asNumber.name}" the number ${key} (${asNumber.place}). If they are one key, the history has no violation. Use one type for all keys`;
  // An operation that uses both types may be meant to test that the node distinguishes them.
  const stringUsers = new Set(strings.map(({ name }) => name));
  const isPlausible = !numbers.some(({ name }) => stringUsers.has(name));
  const bodies = numbers.map(({ invoke, args }): Meaning['bodies'][number] => [invoke, { key: String(args.key) }]);
  return [{ why, isPlausible, bodies, failures: [] }];
}

const SETUP_REMEDY =
  'Checkers do not see "setup", and assume an empty initial state. Keep "setup" away from the checked state, or create that state in the "steps" of a scenario, with operations that the check knows';

type KnownOperations = ReadonlyMap<string, OperationFields>;

/** If `setup` updates keys that clients use, the results on those keys prove nothing. */
export function meaningAsSetupWrites(
  spec: SystemSpec,
  known: KnownOperations,
  calls: readonly MappedCall[],
): Meaning[] {
  const updates = (spec.setup ?? []).filter(({ operation }) => known.get(operation)?.args !== undefined);
  const keys = new Set(updates.map((request) => JSON.stringify(request.arguments.key)));
  const affected = calls.filter(({ args, result }) => result !== undefined && keys.has(JSON.stringify(args.key)));
  if (affected.length === 0) return [];
  const why = `${spec.definedAt?.setup}: "setup" writes keys that clients use, such as ${JSON.stringify(affected[0].args.key)}, and no other key has a violation. ${SETUP_REMEDY}`;
  return [{ why, isPlausible: true, bodies: [], failures: affected.map(({ end }) => end) }];
}

/** Describes a `setup` whose effect is not known, because it is a function or has an operation that the check lacks. */
export function describeOpaqueSetup({ definedAt, setup }: SystemSpec, known: KnownOperations): string[] {
  if (definedAt?.setup === undefined || setup?.every(({ operation }) => known.has(operation))) return [];
  return [`${definedAt.setup}: if "setup" changes the state, that may explain the violation. ${SETUP_REMEDY}`];
}
