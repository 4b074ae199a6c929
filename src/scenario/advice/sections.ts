/** Advice on the errors outside the entries of `steps` and `faults`. */

import { isCertainlyValid } from '../../support/data/schema-fast-path.js';
import { joinWithOr } from '../../support/text/format-text.js';
import type { GrammarSchema } from '../schema/definitions.js';
import type { FieldError } from '../validate/field-error.js';
import {
  type Advice,
  convertToList,
  moveKey,
  removeKey,
  renameKey,
  replaceQuantity,
  replaceValue,
  valueAtPath,
} from './repair.js';
import { formatFlowValue } from './samples.js';
import { findBestTopic, type SearchHit } from './search.js';
import {
  type AdviceContext,
  COMMON_SCENARIO_KEYS,
  formatSettingLine,
  formatTopicLine,
  propertiesOf,
  type Topic,
} from './topics.js';

/** The sections in which an author states what must hold. */
const ASSERTING_SECTIONS = ['checks', 'expect', 'finally'];
const WITHOUT_EXPECT =
  'no such key, because the checks run without it. A map under "expect" only lists the rules to "fail"';
/** A longer value is not repeated in an example. */
const MAX_QUOTED_LENGTH = 50;

export function adviseOnSection(error: FieldError, context: AdviceContext): Advice {
  if (error.path[0] === 'checks' && error.path.length === 2) return adviseOnCheck(error, context);
  if (error.key) return adviseOnKey(error, context);
  const isInWorkload = error.path[0] === 'workload' && error.path.length === 2;
  return isInWorkload ? adviseOnWorkloadValue(error, context) : adviseOnValue(error, context);
}

function adviseOnKey(error: FieldError, context: AdviceContext): Advice {
  const { path } = error;
  // The keys of a deeper map, such as a mix, mean nothing elsewhere.
  const isSetting = path.length <= 2 || path[0] === 'nodes';
  const hit = isSetting ? findSetting(error, context) : undefined;
  const asChecks = path.length === 1 && error.nearest === undefined && adviseOnKeyForChecks(error, hit, context);
  if (asChecks) return asChecks;
  const expected = path.length === 1 && { expected: `a key such as ${joinWithOr(COMMON_SCENARIO_KEYS)}` };
  if (hit !== undefined && (hit.isComplete || error.nearest === undefined))
    return adviseToUse(hit, { ...error, ...expected }, context);
  const nearest = error.nearest ?? (isSetting ? undefined : findSiblingKey(error, context.scenario));
  const listed = { ...error, ...expected, ...(nearest && { nearest }) };
  if (nearest !== undefined) return { error: listed, repair: renameKey(path, nearest) };
  const finalState = path[0] === 'expect' && context.topics.settings.find(({ name }) => name === 'finally');
  return {
    error: { ...listed, ...(finalState && { expected: WITHOUT_EXPECT, example: formatTopicLine(finalState) }) },
    repair: path.length <= 2 ? removeKey(path) : undefined,
  };
}

/** Returns the key that an unknown one is a misspelling or a synonym of, among those that its map still lacks. */
export function findSiblingKey(
  { path, schema, nearest }: FieldError,
  scenario: AdviceContext['scenario'],
): string | undefined {
  const map = Object(valueAtPath(scenario, path.slice(0, -1)));
  if (nearest !== undefined && !Object.hasOwn(map, nearest)) return nearest;
  const unused = Object.keys(propertiesOf(schema)).filter((name) => !Object.hasOwn(map, name));
  const siblings = unused.map((name) => ({ name, description: '' }));
  return findBestTopic(String(path.at(-1)), siblings)?.topic.name;
}

/** Recognizes a key that lists checks, as in `invariants: [...]` or `isolation: serializable`. */
function adviseOnKeyForChecks(
  { path, message }: FieldError,
  hit: SearchHit<Topic> | undefined,
  { scenario, topics }: AdviceContext,
): Advice | undefined {
  const value = valueAtPath(scenario, path);
  const isSynonym = hit?.topic.name === 'checks';
  const isSetting = hit?.topic.setting !== undefined || typeof value !== 'string';
  const check = isSynonym || !isSetting ? findCheckIn(value, topics.checks) : undefined;
  if (check === undefined && !isSynonym) return undefined;
  const toList = convertToList(['checks'], { ofKeys: true });
  return {
    error: { path, key: true, message, example: formatTopicLine(check ?? hit!.topic) },
    repair: isSynonym && !('checks' in scenario) ? (tree) => toList(moveKey(path, ['checks'])(tree)) : removeKey(path),
  };
}

/** Prefers a setting that takes the author's value, and then one in the section where the key was written. */
function findSetting({ path }: FieldError, { scenario, topics }: AdviceContext): SearchHit<Topic> | undefined {
  const value = valueAtPath(scenario, path);
  const parent = path.slice(0, -1).join('.');
  const isAssertion = path.length > 1 && ASSERTING_SECTIONS.includes(String(path[0]));
  // A scenario cannot have both.
  const excluded = 'workload' in scenario ? 'steps' : 'steps' in scenario ? 'workload' : undefined;
  const isCandidate = ({ setting }: Topic) => {
    const section = setting?.path[0] ?? '';
    return isAssertion ? ['finally', 'targets'].includes(section) : section !== excluded;
  };
  const bonusOf = ({ setting }: Topic) => {
    if (setting === undefined) return 0;
    const fit = isCertainlyValid(value, setting.schema) || hasShape(value, setting.schema) ? 1 : 0;
    const closeness = setting.path.slice(0, -1).join('.') === parent ? 0.75 : 0;
    // A key in a section seldom stands for a whole section, and no key for one that is already there.
    const isPresent = valueAtPath(scenario, setting.path) !== undefined;
    const isUnlikely = isPresent || (path.length > 1 && setting.path.length === 1);
    return fit + closeness - (isUnlikely ? 1.5 : 0);
  };
  return findBestTopic(String(path.at(-1)), [...topics.settings.filter(isCandidate), ...topics.checks], bonusOf);
}

/** Whether a list or a map stands where the schema wants one, whatever it contains. */
function hasShape(value: unknown, { type }: GrammarSchema): boolean {
  return typeof value === 'object' && value !== null && type === (Array.isArray(value) ? 'array' : 'object');
}

function adviseToUse({ topic, isComplete }: SearchHit<Topic>, error: FieldError, context: AdviceContext): Advice {
  const { expected: _expected, nearest: _nearest, ...bare } = error;
  const { setting } = topic;
  const value = valueAtPath(context.scenario, error.path);
  const written = formatFlowValue(value);
  const isQuotable = setting && written.length <= MAX_QUOTED_LENGTH && isCertainlyValid(value, setting.schema);
  const line = isQuotable ? formatSettingLine(setting.path, written) : topic.line;
  // What a section holds is worth validating even if its shape is wrong.
  const isMovable =
    setting && isComplete && (isQuotable || setting.path.length === 1 || hasShape(value, setting.schema));
  return {
    // A partial match may be a coincidence, so the valid keys are still listed.
    error: { ...(isComplete ? bare : error), example: formatTopicLine({ ...topic, line }) },
    repair: isMovable && error.path.length <= 2 ? moveKey(error.path, setting.path) : removeKey(error.path),
  };
}

function adviseOnCheck(error: FieldError, { scenario, system, topics }: AdviceContext): Advice {
  const written = valueAtPath(scenario, error.path);
  if (typeof written !== 'string') return { error: withCheckExample(error, written, topics.checks) };
  const nearest = error.nearest ?? findBestTopic(written, topics.checks)?.topic.name;
  const expected = `a check of ${system.name}: ${joinWithOr(system.spec.checks)}. "touchstone list checkers" has others`;
  return { error: { ...error, expected, ...(nearest && { nearest }) } };
}

function withCheckExample(error: FieldError, written: unknown, checks: readonly Topic[]): FieldError {
  const check = findCheckIn(written, checks) ?? checks[0];
  return { ...error, ...(check && { example: formatTopicLine(check) }) };
}

/** Returns the check that some key or string in a value names. */
export function findCheckIn(value: unknown, checks: readonly Topic[]): Topic | undefined {
  const hits = listWordsIn(value).flatMap((word) => findBestTopic(word, checks) ?? []);
  return hits.filter(({ isByName }) => isByName).sort((a, b) => b.score - a.score)[0]?.topic;
}

/** Lists the keys and strings of a value, the outer ones first. */
function listWordsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value !== 'object' || value === null) return [];
  return [...(Array.isArray(value) ? [] : Object.keys(value)), ...Object.values(value).flatMap(listWordsIn)];
}

/** Always repairs the value, because only a valid workload is searched for keys that exclude each other. */
function adviseOnWorkloadValue(error: FieldError, context: AdviceContext): Advice {
  const { path } = error;
  const value = valueAtPath(context.scenario, path);
  if (path[1] === 'operations' && typeof value === 'object' && value !== null) {
    const expected = 'the number of operations. Their kinds belong in "mix"';
    const example = formatTopicLine(context.topics.settings.find(({ name }) => name === 'mix')!);
    const repair = Array.isArray(value) ? removeKey(path) : renameKey(path, 'mix');
    return { error: { ...error, expected, example }, repair };
  }
  if (path[1] === 'keys' && (typeof value === 'number' || Array.isArray(value))) {
    const expected = 'a workload without "keys", which sets how often each account is used, not which accounts exist';
    return { error: { ...error, expected }, repair: removeKey(path) };
  }
  return { error: adviseOnValue(error, context).error, repair: replaceQuantity(error) ?? removeKey(path) };
}

function adviseOnValue(error: FieldError, { scenario, topics }: AdviceContext): Advice {
  const { path, schema } = error;
  // A suggested value already makes the line correct.
  if (error.nearest !== undefined) return { error };
  const value = valueAtPath(scenario, path);
  const settingAt = (length: number) =>
    topics.settings.find(({ setting }) => setting?.path.join('.') === path.slice(0, length).join('.'));
  const withExample = (topic?: Topic) => ({ ...error, ...(topic && { example: formatTopicLine(topic) }) });
  const isSection = path.length === 1;
  if (isSection && path[0] === 'workload' && Array.isArray(value) && !('steps' in scenario)) {
    const steps = topics.settings.find(({ name }) => name === 'steps');
    return { error: withExample(steps), repair: moveKey(path, ['steps']) };
  }
  const isAssertion = path[0] === 'checks' || (isSection && ASSERTING_SECTIONS.includes(String(path[0])));
  const check = isAssertion ? findCheckIn(valueAtPath(scenario, path.slice(0, 2)), topics.checks) : undefined;
  const advised = withExample(check ?? settingAt(2) ?? settingAt(1));
  if (!isSection || value === null) return { error: advised };
  if (path[0] === 'nodes' && Array.isArray(value) && value.length > 0) {
    const expected = `the number of nodes. Their names are fixed: ${topics.names.node.slice(0, 2).join(', ')} and so on`;
    return { error: { ...advised, expected }, repair: replaceValue(path, value.length) };
  }
  const needsList = schema?.type === 'array' && !Array.isArray(value);
  return { error: advised, repair: needsList ? convertToList(path, { ofKeys: path[0] === 'checks' }) : undefined };
}
