/** Lists what a scenario for one system can say. Each topic has the description by which it is found, and a line that uses it. */
import type { System } from '../../system/system.js';
import type { CompleteRegistries } from '../registries.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { formatFlowValue, formatSample, formatSampleArguments, listSampleNames, type SampleNames } from './samples.js';
import type { Searchable } from './search.js';

export interface Topic extends Searchable {
  line: string;
  /** Is shown instead of the description. */
  warning?: string | undefined;
  /** For a key of the scenario or of one of its sections: where it stands, and what it takes. */
  setting?: { path: readonly string[]; schema: GrammarSchema };
}

export interface ScenarioTopics {
  names: SampleNames;
  /** The lines of these stand at the top level of the file. */
  settings: Topic[];
  checks: Topic[];
  /** The lines of these are entries of `steps`. */
  operations: Topic[];
  otherSteps: Topic[];
  /** The lines of these are entries of `faults`. */
  faults: Topic[];
}

export interface AdviceContext {
  /** The invalid scenario, with its short forms expanded. */
  scenario: Record<string, unknown>;
  system: System;
  registries: CompleteRegistries;
  topics: ScenarioTopics;
}

/** The keys that people write by hand. The others are written by Touchstone, or belong to other kinds of run. */
export const COMMON_SCENARIO_KEYS =
  'scenario system nodes config workload steps network faults checks finally expect seed limits targets'.split(' ');

/** `schema` is that of the scenario, without references. */
export function listScenarioTopics(
  scenario: Record<string, unknown>,
  schema: GrammarSchema,
  system: System,
  registries: CompleteRegistries,
): ScenarioTopics {
  const names = listSampleNames(scenario, system);
  const operations = listOperationTopics(system, names);
  const faults = listFaults(registries, names);
  const checks = listChecks(system, registries);
  const timed = faults.map((fault) => ({ ...fault, line: `{at: 20ms, for: 100ms, ${fault.line}}` }));
  const required = Object.entries(system.operations).filter(([, { feature }]) => feature === undefined);
  const mix = formatFlowValue(system.defaultMix ?? Object.fromEntries(required.map(([name]) => [name, 1])));
  const samples = {
    ...SAMPLE_VALUES,
    'workload.mix': mix,
    system: String(scenario.system),
    steps: `[${operations[0]?.line}]`,
    faults: `[${timed[0]?.line ?? ''}]`,
    checks: `[default, ${system.spec.checks[0]}]`,
    finally: `{balances: {${names.account[0]}: 10}}`,
  };
  const unsuitable = listUnsuitableSettings(system, names);
  const settings = listSettings(schema, samples).filter(({ setting }) => !unsuitable.includes(setting!.path.join('.')));
  // A key that is named after an operation, such as `snapshots`, asks for that operation in the mix.
  const mixTopic = { ...settings.find(({ setting }) => setting?.path.join('.') === 'workload.mix')!, description: '' };
  return {
    names,
    settings: [
      ...settings,
      ...timed.map((fault) => ({ ...fault, line: `faults: [${fault.line}]` })),
      ...operations.map(({ name }) => ({ ...mixTopic, name })),
      REPEAT_TOPIC,
    ],
    checks,
    operations: operations.map(asListEntry),
    otherSteps: [
      ...listControlSteps(operations),
      ...faults.map((fault) => ({ ...fault, line: `{${fault.line}}` })),
    ].map(asListEntry),
    faults: timed.map(asListEntry),
  };
}

const MAX_LINE_LENGTH = 140;

/** Formats a topic's line, with as many clauses of its description in a comment as there is room for. */
export function formatTopicLine({ line, description, warning }: Omit<Topic, 'name'>): string {
  if (warning !== undefined) return `${line}  # ${warning}`;
  const text = description.replace(/ \([^)]*\)/g, '').replace(/, (given as|as in) .*/, '');
  // A colon after the first word of a sentence, as in "any: a random node", ends no clause.
  const ends = [...text.matchAll(/(?:[.,;]|(?<!(?:^|\. )\w+):)(?= )|\.?$/g)].map(({ index }) => index);
  const end = ends.findLast((one) => one > 0 && line.length + one <= MAX_LINE_LENGTH);
  return end === undefined ? line : `${line}  # ${text.slice(0, end)}`;
}

export function formatSettingLine([section, key]: readonly string[], value: string): string {
  return key === undefined ? `${section}: ${value}` : `${section}: {${key}: ${value}}`;
}

/** The values of the settings whose schema has no example or default that is worth copying. */
const SAMPLE_VALUES: Readonly<Record<string, string>> = {
  nodes: '3',
  'nodes.run': '{command: [python3, my_node.py]}',
  'config.balances': '{alice: 10, bob: 10}',
  workload: '{clients: 3, operations: 30}',
  'workload.clients': '3',
  'workload.duration': '2s',
  'workload.rate': '100',
  network: '{delay: 5ms, loss: 0.1}',
  'network.delay': '{uniform: [5ms, 50ms]}',
  'network.order': 'any',
  'network.loss': '0.1',
  'network.duplicate': '0.1',
  'targets.availability': '99%',
  'limits.timeout': '5s',
  'limits.settle': '30s',
  'limits.quiet': '500ms',
  'limits.start': '10s',
  'limits.patience': '1m',
};

/** For the settings whose description lacks what authors look for under their names. */
const SETTING_WARNINGS: Readonly<Record<string, string>> = {
  'network.delay': 'or 5ms. For one link, write faults: [{at: 0ms, delay: 50ms, only: {from: n1, to: n2}}]',
};

/** The schema of a transaction does not describe its parts. */
const SAMPLE_TRANSACTIONS: Readonly<Record<string, string>> = {
  'txn-rw-register': '{ops: [[r, 1, null], [w, 2, 5]]}',
  'txn-list-append': '{ops: [[r, 1, null], [append, 2, 5]]}',
};

const REPEAT_TOPIC: Topic = {
  name: 'repeat',
  description: 'A scenario is one run. This command repeats it with other seeds.',
  line: 'touchstone explore FILE --seeds 100',
};

/** Lists the settings that the system rejects, or that are valid only together with others. */
function listUnsuitableSettings({ groups, standardMix }: System, { account: accounts }: SampleNames): string[] {
  return [
    ...['nodes.ids', 'config.labels', 'targets.medianStableLatency', 'targets.maxStableLatency'],
    ...['workload.pace', 'workload.periods', 'workload.reshard', 'workload.singleWriterKeys'],
    ...(groups === undefined ? ['workload.crossShard'] : []),
    ...(standardMix === undefined ? ['workload.reads'] : []),
    ...(accounts.length < 2 ? ['workload.keys'] : []),
    ...(accounts.length === 0 ? ['finally'] : []),
  ];
}

function listSettings(root: GrammarSchema, samples: Readonly<Record<string, string>>): Topic[] {
  const toTopic = (path: string[], schema: GrammarSchema): Topic => ({
    name: path.at(-1)!,
    description: String(schema.description ?? ''),
    line: formatSettingLine(path, samples[path.join('.')] ?? formatSettingSample(schema)),
    warning: SETTING_WARNINGS[path.join('.')],
    setting: { path, schema },
  });
  return COMMON_SCENARIO_KEYS.flatMap((section) => {
    const schema = propertiesOf(root)[section]!;
    const keys = Object.entries(propertiesOf(schema)).map(([key, part]) => toTopic([section, key], part));
    return [toTopic([section], schema), ...keys];
  });
}

function formatSettingSample(schema: GrammarSchema): string {
  if (Array.isArray(schema.examples)) return String(schema.examples[0]);
  if (schema.default !== undefined) return formatFlowValue(schema.default);
  const [first] = Object.entries(propertiesOf(schema));
  const isOptionalMap = first !== undefined && schema.required === undefined;
  return isOptionalMap ? `{${first[0]}: ${formatSettingSample(first[1])}}` : formatSample(schema);
}

export function propertiesOf(schema: GrammarSchema | undefined): Record<string, GrammarSchema> {
  return (schema?.properties ?? {}) as Record<string, GrammarSchema>;
}

/**
 * The system's own checks come first, so that they win a tie. Each line keeps the default checks, because a run is undecided if
 * no check reads its replies.
 */
function listChecks({ name: system, spec }: System, { checkers }: CompleteRegistries): Topic[] {
  const names = new Set([...spec.checks.filter((name) => Object.hasOwn(checkers, name)), ...Object.keys(checkers)]);
  return [...names].map((name) => ({
    name,
    description: checkers[name]!.says ?? '',
    line: `checks: [default, ${name}]`,
    ...(!spec.checks.includes(name) && { warning: `not a default check of ${system}, so it may be undecided` }),
  }));
}

export function listOperationTopics(system: System, names: SampleNames): Topic[] {
  return Object.entries(system.operations).map(([name, { says, arguments: schema }]) => {
    const args = SAMPLE_TRANSACTIONS[system.name] ?? formatSampleArguments(Object(schema), names);
    // A system with clusters routes the request by its account, which the first node may not hold.
    const at = system.groups === undefined ? `at: ${names.node[0]}, ` : '';
    return { name, description: says, line: `{client: c1, ${at}do: {${name}: ${args}}}` };
  });
}

function listControlSteps([first]: readonly Topic[]): Topic[] {
  const group = [first?.line, first?.line.replace('client: c1', 'client: c2')];
  return [
    { name: 'together', description: 'runs operations concurrently', line: `{together: [${group.join(', ')}]}` },
    { name: 'wait', description: 'waits for this long', line: '{wait: 100ms}' },
    { name: 'until', description: 'waits until the system is quiescent', line: '{until: settled}' },
    { name: 'heal', description: 'ends the faults that earlier steps started', line: '{heal: all}' },
  ];
}

/** Lists the faults that any system can have. The lines lack their braces and their timing. */
function listFaults({ faults }: CompleteRegistries, { node: [node, ...others] }: SampleNames): Topic[] {
  const [peer] = others;
  const values = {
    partition: peer ? `[[${node}], [${others.slice(0, 2).join(', ')}]]` : `{isolate: ${node}}`,
    crash: node,
    pause: node,
    delay: `50ms, only: {from: ${node}${peer ? `, to: ${peer}` : ''}}`,
    loss: '0.1',
    duplicate: '0.1',
    reorder: '0.5',
    skew: `{node: ${node}, by: 1s}`,
    'power-loss': node,
    'failed-sync': node,
    nemesis: 'partition, interval: 20ms',
  };
  return Object.entries(values)
    .filter(([name]) => Object.hasOwn(faults, name))
    .map(([name, value]) => ({ name, description: faults[name]!.says, line: `${name}: ${value}` }));
}

function asListEntry(topic: Topic): Topic {
  return { ...topic, line: `- ${topic.line}` };
}
