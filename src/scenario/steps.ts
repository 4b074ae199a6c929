import { HARNESS, ID_PATTERN } from '../history/event.js';
import type { System } from '../systems/system.js';
import { accountsIn } from '../workload/operation.js';
import type { Draft } from './draft.js';
import { beginsFault } from './faults.js';
import { OUTCOMES } from './grammar/steps.js';
import { MOST_CLIENTS } from './grammar/workload.js';
import type { Path } from './mistake.js';
import { either } from './phrases.js';
import { resultsOf } from './results.js';
import type { Allowed, OperationStep, Step, ValueRule } from './scenario.js';
import { durationAt } from './spans.js';
import { unknownWord } from './unknown-word.js';
import { ruleOf } from './value-rules.js';

type Given = Record<string, unknown>;

/** What the operation steps of a scenario share. */
interface Reading {
  draft: Draft;
  // biome-ignore lint/suspicious/noExplicitAny: each system has its own type of configuration, which only it reads.
  system: System<any> | undefined;
  nodes: readonly string[];
  /** None where the configuration has mistakes. */
  accounts: readonly string[];
  /** The nodes that hold an account. */
  holders(account: string): readonly string[];
  /** See World. */
  areNamesOpen: boolean;
  /** Names given by `as`. */
  names: Set<string>;
  /** Numbers of the faults that steps begin, by the step's place and by the name given. */
  faults: Map<number | string, number>;
}

/** The steps of a scenario, each read only if it is sound; undefined where it has none. */
export function resolveSteps(draft: Draft, about: Omit<Reading, 'draft' | 'names' | 'faults'>): Step[] | undefined {
  const given = draft.value.steps;
  if (!Array.isArray(given)) return undefined;
  const reading: Reading = { ...about, draft, names: new Set(), faults: new Map() };
  const listed = Array.isArray(draft.value.faults) ? draft.value.faults.length : 0;
  for (const [i, step] of given.entries())
    if (beginsFault(step)) reading.faults.set(i, listed + reading.faults.size + 1);
  return given.flatMap((step, i) => (draft.sound(['steps', i]) ? [stepOf(reading, step, ['steps', i])] : []));
}

function stepOf(reading: Reading, step: Given, path: Path): Step {
  if ('wait' in step) return { wait: durationAt(reading.draft, [...path, 'wait'], step.wait) };
  if ('until' in step) return { until: 'settled' };
  if ('fault' in step) return { disturb: 'begin', fault: beginningOf(reading, step, path) };
  if ('heal' in step) return { disturb: 'end', fault: endingOf(reading, String(step.heal), path) };
  if (!('together' in step)) return operationOf(reading, step, path);
  /** When the last operation of a client begins. */
  const begun = new Map<unknown, number>();
  const together = (step.together as Given[]).map((one, i) => {
    const place = [...path, 'together', i];
    const after = one.after === undefined ? undefined : durationAt(reading.draft, [...place, 'after'], one.after);
    if ((begun.get(one.client) ?? 0) > (after ?? 0)) {
      const message = `the client "${one.client}" does one thing at a time, in this order, and has a later one before this`;
      const expected = 'another client, or no earlier "after" than that of its operation before';
      reading.draft.complain({ path: [...place, 'client'], message, expected });
    }
    begun.set(one.client, after ?? 0);
    return { ...operationOf(reading, one, place), ...(after !== undefined && { after }) };
  });
  return { together };
}

function beginningOf(reading: Reading, { as }: Given, path: Path): number {
  const number = reading.faults.get(path[1] as number)!;
  if (as === undefined) return number;
  giveName(reading, String(as), path);
  reading.faults.set(String(as), number);
  return number;
}

function endingOf({ draft, faults }: Reading, name: string, path: Path): number {
  const number = faults.get(name);
  if (number !== undefined) return number;
  const known = [...faults.keys()].filter((key) => typeof key === 'string');
  const expected = 'the "as" of a step before, {fault: ..., as: NAME}';
  const unknown = known.length === 0 ? { message: `no step before has begun a fault "${name}"`, expected } : undefined;
  draft.complain({ path: [...path, 'heal'], ...(unknown ?? unknownWord('fault', name, known)) });
  return 0;
}

function giveName({ draft, names }: Reading, name: string, path: Path): void {
  if (names.has(name)) {
    const message = `an earlier step is called "${name}" too`;
    draft.complain({ path: [...path, 'as'], message, expected: 'a name of its own' });
  }
  names.add(name);
}

function operationOf(reading: Reading, step: Given, path: Path): OperationStep {
  const { draft, system, nodes } = reading;
  const client = step.client as string;
  if (client === HARNESS || nodes.includes(client)) {
    const message = client === HARNESS ? `"${HARNESS}" is our own name` : `"${client}" is a node`;
    draft.complain({
      path: [...path, 'client'],
      message: `${message} and cannot be a client`,
      expected: 'another name, such as c1',
    });
  }
  if (step.at !== undefined && !nodes.includes(step.at as string))
    draft.complain({ path: [...path, 'at'], ...unknownWord('node', String(step.at), nodes) });
  if (step.as !== undefined) giveName(reading, step.as as string, path);

  const [operation, given] =
    typeof step.do === 'string' ? [step.do, {}] : (Object.entries(step.do as Given)[0] as [string, Given]);
  // Who expects a failure may mean a node that there is not.
  const isMeant = reading.areNamesOpen || [step.expect].flat().includes('fail');
  const known = isMeant ? { ...reading, nodes: [], accounts: [] } : reading;
  const args = argumentsOf(known, operation, given, step.do, [...path, 'do']);
  const [account] = system === undefined ? [] : accountsIn(system.operations[operation]!, args);
  const holders = account === undefined ? nodes : reading.holders(account);
  checkHolder(reading, step.at, account, [...path, 'at']);
  for (const [contact, held] of Object.entries(system?.operations[operation]?.contacts ?? {}))
    checkHolder(reading, args[contact], args[held] as string | undefined, [...path, 'do', operation, contact]);
  const results = system === undefined || reading.areNamesOpen ? [] : resultsOf(system.spec, operation);
  return {
    client,
    at: (step.at as string | undefined) ?? holders[0]!,
    operation,
    arguments: args,
    ...(step.as !== undefined && { as: step.as as string }),
    ...(step.expect !== undefined && { expect: allowedOf(draft, step.expect, [...path, 'expect'], results) }),
    where: draft.where(path),
  };
}

/** A node that is asked for an account has to hold it. */
function checkHolder(
  { draft, nodes, holders, areNamesOpen }: Reading,
  node: unknown,
  account: string | undefined,
  path: Path,
): void {
  if (
    areNamesOpen ||
    account === undefined ||
    !nodes.includes(node as string) ||
    holders(account).includes(node as string)
  )
    return;
  const expected = `${either(holders(account))}, or no "${path.at(-1)}"`;
  draft.complain({ path, message: `${node} does not hold the account ${account}`, expected });
}

/**
 * The arguments, with numbers that name accounts as texts. Checks what their schema cannot say: that a bare word has none
 * of them, and which nodes and accounts there are.
 */
function argumentsOf(
  { draft, system, nodes, accounts }: Reading,
  operation: string,
  args: Given,
  given: unknown,
  path: Path,
): Given {
  const schema = system?.operations[operation]?.arguments as {
    required?: string[];
    properties?: Record<string, Given>;
  };
  const required = schema?.required ?? [];
  if (typeof given === 'string' && required.length > 0) {
    const expected = `{${operation}: {${required.map((name) => `${name}: ...`).join(', ')}}}`;
    draft.complain({ path, message: `${operation} needs arguments`, expected });
  }
  const known: Record<string, readonly string[]> = { node: nodes, account: accounts };
  const read = { ...args };
  for (const [name, { format, items }] of Object.entries(schema?.properties ?? {})) {
    const noun = String((items as Given | undefined)?.format ?? format);
    const names = known[noun];
    const value = args[name];
    if (names === undefined || value === undefined) continue;
    const checked = (one: unknown, ...place: number[]): string => {
      const word = String(one);
      const isKnown = names.length === 0 || names.includes(word);
      if (!isKnown) draft.complain({ path: [...path, operation, name, ...place], ...unknownWord(noun, word, names) });
      return word;
    };
    read[name] = Array.isArray(value) ? value.map((one, i) => checked(one, i)) : checked(value);
  }
  return read;
}

/** `results`: what there can be as `result`, where that is known. */
function allowedOf(draft: Draft, expect: unknown, path: Path, results: readonly string[]): Allowed[] {
  const several = typeof expect === 'object' && Array.isArray((expect as Given).anyOf);
  const outcomes = several ? ((expect as Given).anyOf as unknown[]) : [expect];
  return outcomes.map((outcome, i) => {
    if (typeof outcome === 'string') return { outcome };
    const place = several ? [...path, 'anyOf', i] : path;
    const fields = Object.entries(outcome as Given);
    const values = Object.fromEntries(fields.map(([name, rule]) => [name, ruleOf(draft, [...place, name], rule)]));
    checkResult(draft, values.result, [...place, 'result'], results);
    return { values };
  });
}

/** Whoever expects a result that there cannot be would wait for it in vain. */
function checkResult(draft: Draft, rule: ValueRule | undefined, path: Path, results: readonly string[]): void {
  if (rule === undefined || results.length === 0 || 'between' in rule) return;
  for (const word of ('oneOf' in rule ? rule.oneOf : [rule.equals]).map(String)) {
    if (results.includes(word)) continue;
    const unknown = unknownWord('result', word, results);
    const isOutcome = (OUTCOMES as readonly string[]).includes(word);
    draft.complain({ path, ...unknown, ...(isOutcome && { expected: `${unknown.expected}; or expect: ${word}` }) });
  }
}

/** Names of all clients, in the order of their steps. Where their number is in doubt: all names that there can be. */
export function clientIds(draft: Draft, nodes: readonly string[]): string[] {
  const { workload, steps } = draft.value;
  if (workload !== undefined) {
    const { clients = nodes.length } = (workload ?? {}) as { clients?: number };
    return Array.from({ length: draft.sound(['workload']) ? clients : MOST_CLIENTS }, (_, i) => `c${i + 1}`);
  }
  const given = Array.isArray(steps) ? (steps as (Given | null)[]) : [];
  const operations = given.flatMap((step) => (Array.isArray(step?.together) ? (step.together as Given[]) : [step]));
  const clients = operations.flatMap((one) => (typeof one?.client === 'string' ? [one.client] : []));
  return [...new Set(clients.filter((id) => ID_PATTERN.test(id)))];
}
