import { listFaultKinds } from '../../history/fault-kinds.js';
import { traitsOf } from '../../history/traits.js';
import type { System } from '../../system/system.js';
import type { YamlMap, YamlNode } from '../yaml/tree.js';
import {
  changeChild,
  changeItems,
  childOf,
  flattenList,
  listNodeItems,
  mapAt,
  renameMapKeys,
  scalarAt,
  scalarValueOf,
  withChild,
  withoutChild,
} from './edit.js';

interface StepVocabulary {
  system: System | undefined;
  faults: object;
  firstNode: string;
  /** The names that the scenario gives to nodes, besides n1, n2 and so on. */
  nodeNames: readonly unknown[];
}

export const STEP_KEY_ALIASES = { sleep: 'wait', parallel: 'together', recover: 'heal', restart: 'heal' };
/** These name an operation or a fault whose arguments stand beside them. */
export const KIND_KEYS = ['op', 'action', 'type'];
/** These only label the value of a fault, as in `pause: {node: n2}`. */
export const VALUE_LABELS = ['node', 'nodes', 'target', 'groups', 'probability', 'rate'];
/** The long forms of these faults have such keys. */
export const FAULTS_WITH_LABELS = ['skew', 'random'];
/** If an operation lacks these arguments, as where each node has one account, they name the node that receives it. */
export const OWNER_ARGUMENTS = ['from', 'account', 'node'];
/** Each identifies a step in its long form. An operation with such a name needs `do`. */
export const STEP_TAGS = ['do', 'together', 'until', 'wait', 'fault', 'heal', 'move', 'reshard'];
const KILLS = listFaultKinds(({ stops }) => stops === 'kill');
export const OPERATION_KEYS = [
  'client',
  'at',
  'node',
  'as',
  'extra',
  'expect',
  'retry',
  'control',
  'requirement',
  'background',
  'after',
];

export function expandShortSteps(steps: YamlNode, vocabulary: StepVocabulary): YamlNode {
  const expanded = changeItems(steps, (step) => expandStep(step, vocabulary, () => 'c1'));
  return expanded.kind === 'list' ? { ...expanded, items: expandHeals(expanded.items, vocabulary) } : expanded;
}

export function expandShortFault(written: YamlMap, faults: object): YamlMap {
  const isLoss = !written.entries.has('partition') && typeof scalarValueOf(childOf(written, 'drop')) !== 'boolean';
  let fault = renameMapKeys(nestFault(written, faults), isLoss ? { drop: 'loss' } : {});
  for (const [kind, { value }] of fault.entries) {
    const label =
      value.kind === 'map' && value.entries.size === 1 && VALUE_LABELS.find((key) => value.entries.has(key));
    if (label && Object.hasOwn(faults, kind) && !FAULTS_WITH_LABELS.includes(kind))
      fault = withChild(fault, kind, childOf(value, label)!);
  }
  return changeChild(
    renameMapKeys(fault, {
      duration: 'for',
      ...(scalarValueOf(childOf(fault, 'isolate')) && { isolate: 'partition' }),
    }),
    'partition',
    (shape) => (typeof scalarValueOf(shape) === 'string' ? mapAt(shape, { isolate: shape }) : shape),
  );
}

function findKindKey(map: YamlMap, kinds: object): [key: string, kind: string] | [] {
  const kindAt = (key: string) => String(scalarValueOf(childOf(map, key)));
  const key = KIND_KEYS.find((one) => Object.hasOwn(kinds, kindAt(one)));
  return key === undefined ? [] : [key, kindAt(key)];
}

/** Turns `{type: crash, node: n2}` into `{crash: n2}`. */
function nestFault(map: YamlMap, faults: object): YamlMap {
  const [key, kind] = findKindKey(map, faults);
  const label = VALUE_LABELS.find((one) => map.entries.has(one));
  return key && label ? renameMapKeys(withoutChild(map, key), { [label]: kind! }) : map;
}

/** Turns `{op: balance, account: a1}` into `{do: {balance: {account: a1}}}`. With `on`, an `action` is an operator's. */
function nestOperation(step: YamlMap, operations: object): YamlMap {
  const [key, kind] = findKindKey(step, operations);
  if (key === undefined || ['on', ...STEP_TAGS].some((one) => step.entries.has(one))) return step;
  const args = [key, ...OPERATION_KEYS].reduce(withoutChild, step);
  return withChild([key, ...args.entries.keys()].reduce(withoutChild, step), 'do', mapAt(step, { [kind!]: args }));
}

function expandStep(written: YamlNode, vocabulary: StepVocabulary, nextClient: () => string): YamlNode {
  const isOperation = (name: string) => Object.hasOwn(vocabulary.system?.operations ?? {}, name);
  const isFault = (name: string) => name === 'isolate' || Object.hasOwn(vocabulary.faults, name);
  const word = scalarValueOf(written);
  if (word === 'heal') return mapAt(written, { heal: scalarAt(written, 'all') });
  let step = typeof word === 'string' && isOperation(word) ? mapAt(written, { do: written }) : written;
  if (step.kind !== 'map') return step;
  step = nestFault(nestOperation(step, vocabulary.system?.operations ?? {}), vocabulary.faults);

  const keys = [...step.entries.keys()].filter((key) => !OPERATION_KEYS.includes(key));
  if (!keys.some((key) => STEP_TAGS.includes(key))) {
    const operation = keys.find(isOperation);
    if (operation !== undefined) {
      const call = { ...step, entries: new Map([[operation, step.entries.get(operation)!]]) };
      step = withChild(withoutChild(step, operation), 'do', call);
    } else if (keys.includes('raw')) {
      return completeRawStep(renameMapKeys(step, { node: 'at' }), vocabulary, nextClient);
    } else if (isBareRestart(step)) {
      return step;
    } else if (!namesUnknownKind(step, vocabulary) && (keys.some(isFault) || keys.includes('when'))) {
      const as = childOf(step, 'as');
      step = mapAt(step, { fault: withoutChild(step, 'as'), ...(as && { as }) });
    } else step = renameMapKeys(step, STEP_KEY_ALIASES);
  }
  if (step.entries.has('do')) return completeOperation(renameMapKeys(step, { node: 'at' }), vocabulary, nextClient);
  step = changeChild(step, 'fault', (fault) =>
    fault.kind === 'map' ? expandShortFault(fault, vocabulary.faults) : fault,
  );
  return changeChild(step, 'together', (nested) => {
    const group = flattenList(nested);
    // The operations of one client would run one after the other.
    const unusedClient = createNamer('c', listNodeItems(group), 'client');
    return changeItems(group, (one) => expandStep(one, vocabulary, unusedClient));
  });
}

/** In `{op: acquire, hold: 50ms}`, `hold` is an argument, although a fault has that name. An operator's `action` is a fault. */
function namesUnknownKind(step: YamlMap, { system }: StepVocabulary): boolean {
  return !traitsOf(system?.spec).hasOperator && KIND_KEYS.some((key) => step.entries.has(key));
}

function completeOperation(written: YamlMap, vocabulary: StepVocabulary, nextClient: () => string): YamlMap {
  const { system, firstNode } = vocabulary;
  const call = childOf(written, 'do')!;
  const name = String(call.kind === 'map' ? [...call.entries.keys()][0] : scalarValueOf(call));
  let step =
    system && Object.hasOwn(system.operations, name) ? expandArguments(written, name, system, vocabulary) : written;
  if (!step.entries.has('client')) step = withChild(step, 'client', scalarAt(step, nextClient()));
  // A system with clusters routes the request by its account, and a step of a transaction follows its `begin`.
  const isRouted = system?.groups !== undefined || system?.operations[name]?.joinsTransaction;
  if (!step.entries.has('at') && !isRouted) step = withChild(step, 'at', scalarAt(step, firstNode));
  const { properties = {} } = Object(system?.spec.messages[`${name}_ok`]?.body);
  const field = ['balance', 'value'].find((one) => one in properties);
  return changeChild(step, 'expect', (expected) =>
    field !== undefined && typeof scalarValueOf(expected) === 'number'
      ? mapAt(expected, { [field]: expected })
      : expected,
  );
}

function completeRawStep(written: YamlMap, { firstNode }: StepVocabulary, nextClient: () => string): YamlMap {
  const step = written.entries.has('client') ? written : withChild(written, 'client', scalarAt(written, nextClient()));
  return step.entries.has('at') ? step : withChild(step, 'at', scalarAt(step, firstNode));
}

function expandArguments(step: YamlMap, name: string, system: System, { nodeNames }: StepVocabulary): YamlMap {
  const call = childOf(step, 'do')!;
  const args = childOf(call, name);
  if (call.kind !== 'map' || args === undefined) return step;
  const { type, required = [], properties = {}, additionalProperties } = Object(system.operations[name]!.arguments);
  if (type !== 'object') return step;
  const replace = (expanded: YamlNode, at?: YamlNode) =>
    withChild(at ? withChild(step, 'at', at) : step, 'do', withChild(call, name, expanded));
  const mayNameNode = !step.entries.has('at');
  // In `read: alice`, the author means an account if the system has accounts of their own, and "no node alice" would mislead.
  const isAccount = (value: YamlNode | undefined) =>
    hasAccountArguments(system) && !isNodeName(scalarValueOf(value), nodeNames);
  if (scalarValueOf(args) === null) return replace(mapAt(args, {}));
  if (args.kind !== 'map') {
    if (required.length === 1) return replace(mapAt(args, { [required[0]]: args }));
    const isNode = required.length === 0 && mayNameNode && typeof scalarValueOf(args) === 'string';
    return isNode && !isAccount(args) ? replace(mapAt(args, {}), args) : step;
  }
  const owner = OWNER_ARGUMENTS.find((key) => args.entries.has(key) && !(key in properties));
  if (owner !== undefined && isAccount(childOf(args, owner))) return step;
  const repeatsNode = owner && scalarValueOf(childOf(args, owner)) === scalarValueOf(childOf(step, 'at'));
  return owner !== undefined && (mayNameNode || repeatsNode) && additionalProperties === false
    ? replace(withoutChild(args, owner), childOf(args, owner))
    : step;
}

function hasAccountArguments({ operations }: System): boolean {
  return Object.values(operations).some((operation) => Object(operation.arguments).properties?.account !== undefined);
}

function isNodeName(word: unknown, nodeNames: readonly unknown[]): boolean {
  return /^n\d+$/.test(String(word)) || nodeNames.includes(word);
}

/** Replaces `heal` of `all`, a kind of fault or a node by one step for each such fault. A name given with `as` comes first. */
function expandHeals(steps: readonly YamlNode[], { system, faults }: StepVocabulary): YamlNode[] {
  const unusedName = createNamer('fault-', steps, 'as');
  const expanded: YamlNode[] = [];
  const names = new Set<unknown>();
  /** The indexes in `expanded` of the faults that no short form has healed. */
  const active = new Set<number>();
  let isRestarting = false;

  /** After a crash of n2, `restart: n2` ends that. Otherwise it is the fault, which only members have. */
  function expandRestart(written: YamlMap): YamlNode {
    const fault = expandShortFault(written, faults);
    const word = scalarValueOf(childOf(fault, 'restart'));
    const healed = expanded.flatMap((step) => scalarValueOf(childOf(step, 'heal')) ?? []);
    const endsKill = [...active].some((i) => {
      const earlier = childOf(expanded[i], 'fault')!;
      const name = scalarValueOf(childOf(expanded[i], 'as'));
      return isKill(earlier) && isHealedBy(earlier, word) && !healed.some((one) => one === name);
    });
    const isHeal = !traitsOf(system?.spec).hasOperator || (word !== undefined && (names.has(word) || endsKill));
    return isHeal ? renameMapKeys(fault, STEP_KEY_ALIASES) : mapAt(written, { fault });
  }

  for (const written of steps) {
    const step = isBareRestart(written) ? expandRestart(written as YamlMap) : written;
    // A node that is still starting would lose the request.
    const isRequest = ['do', 'raw', 'together'].some((key) => childOf(step, key) !== undefined);
    if (isRestarting && isRequest) expanded.push(mapAt(step, { until: scalarAt(step, 'settled') }));
    isRestarting &&= !isRequest;
    if (childOf(step, 'fault') !== undefined) {
      active.add(expanded.length);
      names.add(scalarValueOf(childOf(step, 'as')));
    }
    const word = scalarValueOf(childOf(step, 'heal'));
    const matching =
      word === undefined || names.has(word)
        ? []
        : [...active].filter((i) => isHealedBy(childOf(expanded[i], 'fault')!, word));
    if (matching.length === 0) expanded.push(step);
    for (const index of matching) {
      const fault = expanded[index] as YamlMap;
      const name = childOf(fault, 'as') ?? scalarAt(fault, unusedName());
      expanded[index] = withChild(fault, 'as', name);
      expanded.push(withChild(step as YamlMap, 'heal', name));
      active.delete(index);
      isRestarting ||= isKill(childOf(fault, 'fault')!);
    }
  }
  return expanded;
}

function isBareRestart(step: YamlNode): boolean {
  return step.kind === 'map' && step.entries.size === 1 && step.entries.has('restart');
}

function isKill(fault: YamlNode): boolean {
  return KILLS.some((kind) => childOf(fault, kind));
}

function isHealedBy(fault: YamlNode, word: unknown): boolean {
  if (word === 'all' || word === true || word === null) return true;
  const entries = fault.kind === 'map' ? [...fault.entries] : [];
  return entries.some(([key, { value }]) => key === word || scalarValueOf(childOf(value, 'isolate') ?? value) === word);
}

/** Returns a source of numbered names that none of the steps has under `key`. */
function createNamer(prefix: string, steps: readonly YamlNode[], key: string): () => string {
  const taken = new Set(steps.map((step) => scalarValueOf(childOf(step, key))));
  let number = 1;
  return () => {
    while (taken.has(`${prefix}${number}`)) number++;
    return `${prefix}${number++}`;
  };
}
