/**
 * Advice on the errors in one entry of `steps`, `together` or `faults`. If the entry is of no known kind, the schema can only guess
 * which kind was meant, so its errors are replaced by one that names the unknown word.
 */
import { traitsOf } from '../../history/traits.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import { joinWithAnd, joinWithOr } from '../../support/text/format-text.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { FAULT_TIMING_SCHEMAS } from '../schema/faults.js';
import { KIND_KEYS, OPERATION_KEYS, STEP_TAGS } from '../short-forms/steps.js';
import type { FieldError, FieldPath } from '../validate/field-error.js';
import { describeChoices, quoteYamlValue } from '../validate/phrases.js';
import { suggestionField } from '../validate/unknown-name.js';
import { type Advice, removeKey, renameKey, replaceQuantity, replaceValue, valueAtPath } from './repair.js';
import { findBestTopic } from './search.js';
import { findCheckIn, findSiblingKey } from './sections.js';
import { describeStarterScenario } from './starter.js';
import { type AdviceContext, formatTopicLine, propertiesOf, type Topic } from './topics.js';

/** A key or a value that may say what kind of entry was meant. */
interface KindWord {
  word: string;
  path: FieldPath;
  key: boolean;
}

/** Returns the path of the innermost entry that `path` leads into. */
export function findEntryPath(path: FieldPath): FieldPath | undefined {
  if (typeof path[1] !== 'number' || (path[0] !== 'steps' && path[0] !== 'faults')) return undefined;
  const isInGroup = path[0] === 'steps' && path[2] === 'together' && typeof path[3] === 'number';
  return path.slice(0, isInGroup ? 4 : 2);
}

export function adviseOnEntry(path: FieldPath, errors: readonly FieldError[], context: AdviceContext): Advice[] {
  const { scenario, system, topics, registries } = context;
  const entry = valueAtPath(scenario, path);
  const keys = keysOf(entry);
  const isFault = (value: unknown) => keysOf(value).some((key) => Object.hasOwn(registries.faults, key));
  const adviseOnParts = (kinds: readonly Topic[], names: readonly string[]) => {
    const kind = kinds.find(({ name }) => names.includes(name));
    return errors.map((error) => adviseOnPart(error, kind, scenario));
  };
  if (path[0] === 'faults')
    return isFault(entry) ? adviseOnParts(topics.faults, keys) : [adviseOnUnknownFault(path, topics.faults, context)];
  const { do: call, fault } = Object(entry);
  if (keys.includes('do')) {
    const names = typeof call === 'string' ? [call] : keysOf(call);
    const isKnown = names.some((name) => Object.hasOwn(system.operations, name));
    if (!isKnown) return [adviseOnUnknownStep([...path, 'do'], topics.operations, context)];
    return adviseOnOtherOperation([...path, 'do', names[0]!], context) ?? adviseOnParts(topics.operations, names);
  }
  if (traitsOf(system.spec).acceptsRawRequests && (keys.includes('raw') || keys.includes('probe')))
    return adviseOnParts([], keys);
  const isOtherStep = keys.some((key) => STEP_TAGS.includes(key));
  if (path.length > 2 && isOtherStep) {
    const expected = 'this as a step of its own, before or after "together"';
    return [{ error: { path, message: 'together runs only operations', expected } }];
  }
  if (path.length > 2) return [adviseOnUnknownStep(path, topics.operations, context)];
  if (!isOtherStep && isAssertion(keys)) return [adviseOnAssertion(path, context)];
  if (!isOtherStep) return [adviseOnUnknownStep(path, [...topics.operations, ...topics.otherSteps], context)];
  if (keys.includes('fault') && !isFault(fault)) {
    const faults = topics.otherSteps.filter(({ name }) => Object.hasOwn(registries.faults, name));
    return [adviseOnUnknownFault([...path, 'fault'], faults, context)];
  }
  return adviseOnParts(topics.otherSteps, [...keys, ...keysOf(fault)]);
}

/** Recognizes an operation with the arguments of its synonym, such as a `read` of one account where that is a `balance`. */
function adviseOnOtherOperation(path: FieldPath, { scenario, system, topics }: AdviceContext): Advice[] | undefined {
  const name = String(path.at(-1));
  const args = valueAtPath(scenario, path);
  const takes = (operation: string) => {
    const properties = propertiesOf(Object(system.operations[operation]?.arguments));
    return keysOf(args).every((key) => Object.hasOwn(properties, key));
  };
  if (!Object.hasOwn(system.operations, name) || takes(name)) return undefined;
  const hit = findBestTopic(
    name,
    topics.operations.filter((other) => takes(other.name)),
  );
  if (!hit?.isByName) return undefined;
  const { name: nearest, line: example } = hit.topic;
  const message = `${name} does not take these arguments`;
  return [{ error: { path, key: true, message, nearest, example }, repair: renameKey(path, nearest) }];
}

/** Advises on an error in an entry of a known kind. */
function adviseOnPart(error: FieldError, kind: Topic | undefined, scenario: AdviceContext['scenario']): Advice {
  const { path, schema } = error;
  const example = kind && { example: kind.line };
  if (path[0] === 'faults' && path.at(-1) === 'until' && !error.key) {
    const expected = 'an event, such as {event: enter}. To end a fault after some time, write "for: DURATION"';
    return { error: { ...error, expected, ...example }, repair: removeKey(path) };
  }
  if (!error.key) {
    // A suggested value already makes the line correct.
    const advised = error.nearest === undefined ? { ...error, ...example } : error;
    // No other value of the entry depends on an expectation, on the name of a client, or on how large a quantity is.
    if (path.at(-1) === 'client') return { error: advised, repair: replaceValue(path, 'c1') };
    if (path.at(-1) === 'expect') return { error, repair: removeKey(path) };
    return { error: advised, repair: replaceQuantity(error) };
  }
  // A union of maps cannot be validated without the key that says which one is meant.
  if (schema?.additionalProperties !== false) return { error: { ...error, ...example } };
  const nearest = findSiblingKey(error, scenario);
  if (nearest !== undefined) return { error: { ...error, nearest, ...example }, repair: renameKey(path, nearest) };
  const { nearest: _taken, ...unknown } = error;
  const expected = path.at(-3) === 'do' && { expected: describeArguments(String(path.at(-2)), schema) };
  return { error: { ...unknown, ...expected, ...example }, repair: removeKey(path) };
}

function describeArguments(operation: string, schema: GrammarSchema): string {
  const names = Object.keys(propertiesOf(schema));
  const taken = names.length === 0 ? 'no arguments' : `only ${joinWithAnd(names.map((name) => `"${name}"`))}`;
  return `${operation} without this key. It takes ${taken}, and the step's "at" names the node`;
}

/** These keys only describe a step. */
const LABEL_KEYS = ['name', 'description', 'comment'];
const ASSERTIONS = ['checks', 'expect'].map((name) => ({ name, description: '' }));

/** Whether a step with these keys only states what must hold, as `{assert: {total: 30}}` does. */
function isAssertion(keys: readonly string[]): boolean {
  const meaningful = keys.filter((key) => !LABEL_KEYS.includes(key));
  return meaningful.length > 0 && meaningful.every((key) => findBestTopic(key, ASSERTIONS) !== undefined);
}

function adviseOnAssertion(path: FieldPath, { scenario, topics }: AdviceContext): Advice {
  const check = findCheckIn(valueAtPath(scenario, path), topics.checks);
  const shown = check ?? topics.settings.find(({ name }) => name === 'finally');
  const message = 'a step cannot be only an assertion';
  const expected = '"expect" beside an operation, or "checks" or "finally" at the top level';
  return { error: { path, message, expected, ...(shown && { example: formatTopicLine(shown) }) } };
}

/** A shorter word resembles others by chance, as `put` does `cut`. */
const MIN_MISSPELLED_LENGTH = 4;

function adviseOnUnknownStep(path: FieldPath, kinds: readonly Topic[], context: AdviceContext): Advice {
  const { scenario, system, topics } = context;
  const step = valueAtPath(scenario, path);
  const { culprit, kind } = findKind(listKindWords(step, path, [...OPERATION_KEYS, ...LABEL_KEYS]), kinds);
  const help = describeStarterScenario(String(scenario.system), system);
  const expected = describeChoices(Object.keys(system.operations), culprit?.word);
  const example = kind && { example: kind.line };
  if (culprit === undefined) return { error: { path, message: 'this step names no operation', expected, help } };
  const place = { path: culprit.path, key: culprit.key };
  if (kind?.name === culprit.word)
    return { error: { ...place, message: `"${kind.name}" must be a key of the step`, ...example } };
  const message = `${system.name} has no operation ${quoteYamlValue(culprit.word)}`;
  if (kind === undefined) {
    // The less common steps and faults have no example, but their names may be misspelled too.
    const rareNames = [...STEP_TAGS, ...Object.keys(context.registries.faults)];
    const rare = culprit.word.length >= MIN_MISSPELLED_LENGTH && suggestionField(culprit.word, rareNames);
    return { error: { ...place, message, expected, ...rare, help } };
  }
  const unknown = topics.operations.includes(kind)
    ? { message, expected }
    : { message: `there is no step ${quoteYamlValue(culprit.word)}` };
  return { error: { ...place, ...unknown, nearest: kind.name, ...example }, repair: useKind(culprit, kind) };
}

function adviseOnUnknownFault(path: FieldPath, kinds: readonly Topic[], context: AdviceContext): Advice {
  const fault = valueAtPath(context.scenario, path);
  const words = listKindWords(fault, path, Object.keys(FAULT_TIMING_SCHEMAS));
  // The less common faults have no example, but their names may be misspelled too.
  const rare = Object.keys(context.registries.faults).filter((name) => !kinds.some((kind) => kind.name === name));
  const { culprit, kind } = findKind(words, kinds);
  const expected = `a fault such as ${joinWithOr(kinds.map(({ name }) => name))}. "touchstone list faults" has others`;
  const example = (kind ?? kinds[0])?.line;
  const details = { expected, ...(example && { example }) };
  if (culprit === undefined) return { error: { path, message: 'this entry names no fault', ...details } };
  const place = { path: culprit.path, key: culprit.key };
  if (kind?.name === culprit.word || rare.includes(culprit.word))
    return {
      error: { ...place, message: `"${culprit.word}" must be a key of the fault`, ...(example && { example }) },
    };
  const nearest = kind?.name ?? didYouMean(culprit.word, rare);
  const message = `there is no fault ${quoteYamlValue(culprit.word)}`;
  const endsFault = kind === undefined && findBestTopic(culprit.word, [{ name: 'heal', description: '' }]);
  if (path[0] === 'faults' && endsFault)
    return { error: { ...place, message, ...details, expected: '"for: DURATION" in the fault that is to end' } };
  return {
    error: { ...place, message, ...details, ...(nearest && { nearest }) },
    repair: kind && culprit.key ? renameKey(culprit.path, kind.name) : undefined,
  };
}

/** Lists the value of a key such as `type` if there is one, and otherwise the uncommon keys and then their values. */
function listKindWords(entry: unknown, path: FieldPath, commonKeys: readonly string[]): KindWord[] {
  if (typeof entry === 'string') return [{ word: entry, path, key: false }];
  const keys = keysOf(entry).filter((key) => !commonKeys.includes(key) && didYouMean(key, commonKeys) === undefined);
  const values = keys.flatMap((key) => {
    const word = Object(entry)[key];
    return typeof word === 'string' ? [{ word, path: [...path, key], key: false }] : [];
  });
  const labeled = values.filter((value) => KIND_LABELS.includes(String(value.path.at(-1))));
  if (labeled.length > 0) return labeled;
  return [...keys.map((key) => ({ word: key, path: [...path, key], key: true })), ...values];
}

/** `f` is Jepsen's, and `uses` and `run` are those of GitHub Actions. */
const KIND_LABELS = [...KIND_KEYS, 'kind', 'operation', 'f', 'uses', 'run'];

/** Returns the word that is most like one of the kinds, or else the first word. */
function findKind(
  words: readonly KindWord[],
  kinds: readonly Topic[],
): { culprit?: KindWord | undefined; kind?: Topic } {
  const names = kinds.map(({ name }) => name);
  const hits = words.flatMap((culprit) => {
    // A value may be a whole command, such as "transfer n1 n2 5".
    const hit = findBestTopic(culprit.word.split(' ')[0]!, kinds);
    if (hit?.isByName) return [{ culprit, kind: hit.topic, score: hit.score }];
    const kind = kinds[names.indexOf(didYouMean(culprit.word, names) ?? '')];
    return kind === undefined ? [] : [{ culprit, kind, score: 0 }];
  });
  return hits.sort((a, b) => b.score - a.score)[0] ?? { culprit: words[0] };
}

function useKind({ path, key }: KindWord, { name }: Topic): Advice['repair'] {
  if (key) return renameKey(path, name);
  const isUnderstood = [...KIND_KEYS, 'do'].includes(String(path.at(-1)));
  return isUnderstood ? replaceValue(path, name) : undefined;
}

function keysOf(value: unknown): string[] {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.keys(value) : [];
}
