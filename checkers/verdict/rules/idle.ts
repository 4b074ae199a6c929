/**
 * Decides whether a rule that held had anything to examine. An assertion may run without testing anything, so the rule is called
 * again on watched operations. It has examined something if it reads a value other than a `type` or an `outcome`. A rule that
 * reads none may only count operations, so it gets the benefit of the doubt if altered operations make it fail.
 */

import { mapJsonValues } from '../../../src/history/json/exact-json.js';
import { addExact, isExactNumber, isJsonContainer } from '../../../src/support/exact-numbers.js';
import {
  callRule,
  callRuleOnAltered,
  findFirstFailure,
  inputAt,
  type RuleInput,
  type Timeline,
  type UserRule,
} from './call-rule.js';
import { copyFrozen } from './operations.js';
import type { RuleOperation } from './types.js';

/** Returns the index of an operation for which an `always` rule examined something, or -1. */
export function findExaminedOperation(rule: UserRule, timeline: Timeline): number {
  const reading = findFirstFailure(rule, timeline, createView({ onValue: stopWatchedCall }));
  if (reading !== undefined) return reading.index;
  const lastOfType = new Map<string, number>();
  for (const [index, { type, outcome }] of timeline.operations.entries())
    if (outcome === 'ok') lastOfType.set(type, index);
  return [...lastOfType.values()].find((index) => failsIfAltered(rule, inputAt(timeline, index))) ?? -1;
}

/** A rule that searches the operations by type must also find one. Otherwise it had nothing to compare the final reads with. */
export function examinesFinalState(rule: UserRule, input: RuleInput): boolean {
  let readsState = false;
  let searches = false;
  const subjects = input.subjects.map(createView({ onValue: () => (readsState = true) }));
  const others = input.others.map(createView({ onValue: stopWatchedCall, onType: () => (searches = true) }));
  const readsOperations = callRule(rule, { subjects, others, pending: [] }) !== undefined;
  return readsOperations || (readsState && !searches) || failsIfAltered(rule, input);
}

/** Returns the final reads into whose results a rule looks. Each call finds one, which is then no longer watched. */
export function findExaminedReads(rule: UserRule, input: RuleInput): Set<RuleOperation> {
  const examined = new Set<RuleOperation>();
  const view = createView({
    onField(key, read, part) {
      if (part !== 'result' && (key !== 'result' || Object(read.result) === read.result)) return;
      examined.add(read);
      stopWatchedCall();
    },
  });
  for (let calls = 0; calls <= examined.size; calls++)
    callRule(rule, { ...input, subjects: input.subjects.map((read) => (examined.has(read) ? read : view(read))) });
  return examined;
}

/** Ends a watched call early, because proxies are slow. */
export function stopWatchedCall(): never {
  throw STOPPED;
}

const STOPPED = new Error('the rule has read a value');

/** Ways in which a system may get a result wrong. Each applies to all of its values, innermost first. */
export const DISTORTIONS: readonly ((value: unknown) => unknown)[] = [
  (value) => (isExactNumber(value) ? addExact(value, 1e5) : value),
  (value) => (isExactNumber(value) ? addExact(value, -1e5) : value),
  (value) => (typeof value === 'boolean' ? !value : value),
  (value) => (typeof value === 'string' ? `${value}?` : value),
  (value) => (Array.isArray(value) ? [] : value),
  (value) => (Array.isArray(value) ? [...value, value[0] ?? 0] : value),
];

function listWrongResults({ realm }: UserRule, { subjects }: RuleInput): Partial<RuleInput>[] {
  return DISTORTIONS.flatMap((distort) => {
    const wrong = subjects.map((one) => {
      const result = mapJsonValues(one.result ?? null, distort);
      return copyFrozen({ ...one, result }, realm);
    });
    // Final reads that are all wrong in the same way still agree.
    return [{ subjects: wrong }, { subjects: subjects.with(0, wrong[0]) }];
  });
}

/** Whether other responses to the same requests would have violated the rule. */
export function failsOnWrongResponse(rule: UserRule, input: RuleInput): boolean {
  return failsIfAltered(rule, input, listWrongResults(rule, input));
}

/** These show only that an alteration is malformed. */
const ENGINE_ERRORS = [TypeError, RangeError, SyntaxError, ReferenceError].map(({ name }) => name);

function failsIfAltered(rule: UserRule, input: RuleInput, more: Partial<RuleInput>[] = []): boolean {
  const { subjects, others } = input;
  const unsuccessful = (['fail', 'info'] as const).flatMap((outcome) => {
    const alter = (operation: RuleOperation) => ({ ...operation, outcome, result: undefined });
    return [{ others: others.map(alter) }, ...(rule.section === 'always' ? [{ subjects: subjects.map(alter) }] : [])];
  });
  const alterations: Partial<RuleInput>[] = [
    ...unsuccessful,
    { others: [] },
    { others: [...others, ...others, ...(rule.section === 'always' ? subjects : [])] },
    // A rule may assert that a field is absent.
    { subjects: subjects.map(createView({ missing: true })) },
    ...more,
  ];
  return alterations.some((alteration) => rejectsAltered(rule, { ...input, ...alteration }));
}

export function rejectsAltered(rule: UserRule, input: RuleInput): boolean {
  const failure = callRuleOnAltered(rule, input);
  return (
    failure?.kind === 'violated' || (failure?.kind === 'broken' && !ENGINE_ERRORS.includes(Object(failure.error).name))
  );
}

interface Watcher {
  /** Called when a rule reads a number, a string, a boolean or null, with the object or array that has it. */
  onValue?(key: string, container: object, part: string): void;
  onType?(): void;
  /** Called for every access, even to a missing field. `part` is `args`, `result`, or empty for the operation itself. */
  onField?(key: string, operation: RuleOperation, part: string): void;
  /** Called when a rule lists the keys of an object. */
  onKeys?(container: object): void;
  /** Called when a rule reads a field of `args` or `result` that does not exist. */
  onMissing?(key: string): void;
  /** What a rule gets for a field that does not exist. */
  missing?: unknown;
}

/** Returns a function that wraps operations, so that `watcher` learns what a rule reads of them. */
export function createView({
  onValue,
  onType,
  onField,
  onKeys,
  onMissing,
  missing,
}: Watcher): (operation: RuleOperation) => RuleOperation {
  const proxies = new Map<object, object>();
  function wrap(value: object, operation: RuleOperation, part: string): object {
    return proxies.getOrInsertComputed(value, () => {
      // A proxy would have to return the very fields of a frozen target.
      const copy = Array.isArray(value) ? value.slice() : { __proto__: Object.getPrototypeOf(value), ...value };
      return new Proxy(copy, {
        get: (_, key) => read(value, key, operation, part),
        has(_, key) {
          onField?.(String(key), operation, part);
          return key in copy;
        },
        ownKeys() {
          onKeys?.(value);
          onField?.('', operation, part);
          return Reflect.ownKeys(copy);
        },
      });
    });
  }
  function read(container: object, key: string | symbol, operation: RuleOperation, part: string): unknown {
    const isOperation = container === operation;
    onField?.(String(key), operation, part);
    const field = Reflect.get(container, key);
    // A loop over an empty list reads its length, but examines nothing.
    if (typeof field === 'function')
      return Array.isArray(container) && container.length === 0 && key !== 'constructor'
        ? field.bind(container)
        : field;
    if (isJsonContainer(field)) return wrap(field, operation, part || String(key));
    if (field === undefined) {
      if (isOperation || typeof key === 'symbol') return undefined;
      onMissing?.(key);
      return missing;
    }
    if (isOperation && key === 'type') onType?.();
    else if (!isOperation || key !== 'outcome') onValue?.(String(key), container, part || String(key));
    return field;
  }
  return (operation) => wrap(operation, operation, '') as RuleOperation;
}
