import { BANK_LEVEL_NAMES } from '../../history/bank-consistency.js';
import { REVISION } from '../../history/revision.js';
import type { CompleteRegistries } from '../registries.js';
import { SECTIONS } from '../section.js';
import { SIMULATOR_CHOICES } from '../simulator-choice.js';
import { checksSchema, expectationSchema } from './checks.js';
import {
  type GrammarSchema,
  listSchema,
  recordSchema,
  SCHEMA_DEFINITIONS,
  schemaRef,
  withAddedKeys,
} from './definitions.js';
import { EMITS_SCHEMA } from './emits.js';
import { faultsSchema, stepFaultSchema } from './faults.js';
import { limitsSchema, NETWORK_SCHEMA } from './network.js';
import { nodesSchema } from './nodes.js';
import { FINALLY_SCHEMA, GIVEN_SCHEMA, stepsSchema } from './steps.js';
import { TARGETS_SCHEMA } from './targets.js';
import { toleratesSchema } from './tolerates.js';
import { workloadSchema } from './workload.js';

/**
 * Returns the scenario language as one JSON Schema, for editors. System-specific sections are selected by if/then on
 * `system`. Mutant names are not listed, because they change too often. With `own`, every path of a system file stands for that system.
 *
 * Error reporting relies on two conventions: alternatives are listed under `anyOf`, and an alternative that is a map is
 * identified by its first required key.
 */
export function editorSchema(registries: CompleteRegistries, own?: string): GrammarSchema {
  const systems = own === undefined ? Object.keys(registries.systems) : [];
  const sectionsOf = (name: string | undefined): GrammarSchema => {
    const { nodes: _mutants, ...rest } = sections(registries, name);
    return rest;
  };
  const known = own === undefined ? { required: ['system'], properties: { system: { enum: systems } } } : false;
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Touchstone scenario',
    ...topLevelSchema(
      registries,
      { ...SYSTEM_DEPENDENT_KEYS, nodes: nodesSchema(undefined) },
      own === undefined ? { anyOf: [{ enum: systems }, SYSTEM_PATH] } : SYSTEM_PATH,
    ),
    allOf: [
      // biome-ignore lint/suspicious/noThenProperty: "then" is a JSON Schema keyword.
      ...systems.map((name) => ({ if: whenSystemIs(name), then: { properties: sectionsOf(name) } })),
      // biome-ignore lint/suspicious/noThenProperty: "then" is a JSON Schema keyword.
      { if: { not: known }, then: { properties: sectionsOf(own) } },
    ],
    $defs: definitions(registries),
  };
}

/** Returns the schema for one system. If `system` is undefined, system-specific sections are only checked for shape. */
export function schemaForSystem(registries: CompleteRegistries, system: string | undefined): GrammarSchema {
  return { ...topLevelSchema(registries, sections(registries, system)), $defs: definitions(registries) };
}

function definitions(registries: CompleteRegistries): Record<string, GrammarSchema> {
  return { ...SCHEMA_DEFINITIONS, stepFault: stepFaultSchema(registries) };
}

type KeySchemas = Record<string, GrammarSchema>;

const SYSTEM_DEPENDENT_KEYS = {
  config: { description: "The system's own settings; see specs/<system>/README.md." },
  workload: { description: 'Randomly generated operations. A scenario has either workload or steps.' },
  steps: { description: 'Scripted operations, run in order. A scenario has either workload or steps.' },
};

function topLevelSchema(
  registries: CompleteRegistries,
  sections: KeySchemas,
  system: GrammarSchema = { enum: Object.keys(registries.systems) },
): GrammarSchema {
  const added = Object.values(SECTIONS).flatMap(({ name, schema, after }) =>
    schema ? [{ name, after, schema: sections[name] ?? schema }] : [],
  );
  const own = Object.entries(sections).filter(([name]) => !Object.hasOwn(SECTIONS, name));
  const properties = {
    scenario: {
      title: 'title',
      description: 'A short title that says what the scenario tests. The default is the name of the file.',
      type: 'string',
      pattern: '^[^\\n]{1,200}$',
      examples: ['slow replies'],
    },
    system: {
      title: 'system',
      description: 'The system under test: a built-in one, or the path of a system file, relative to the scenario.',
      ...system,
    },
    seed: {
      description: 'The seed for all random choices in the run.',
      type: 'integer',
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      default: 1,
    },
    host: {
      description:
        'Where the scenario can run: anywhere (any), only in the simulator (sim), or only in real time (nats).',
      enum: ['any', 'sim', 'nats'],
      default: 'any',
    },
    revision: {
      description:
        'Identifies the release that wrote the file. With an older number, keys whose default has changed keep their former one, and a generated or kept failure gets at least 20 nearby schedules.',
      type: 'integer',
      minimum: 1,
      maximum: REVISION,
    },
    generated: {
      description:
        'Marks a scenario that the search or the shrinker wrote. Its faults are optional, because a fix may keep them from firing.',
      type: 'boolean',
      default: false,
    },
    digest: {
      description:
        'Identifies the load and the faults of a file that Touchstone wrote. Once you change those, its faults are required.',
      type: 'string',
    },
    matrix: {
      description:
        'One run for each combination of these values. A key is a path in the scenario, such as nodes, config.holdMs or faults.0.for.',
      type: 'object',
      minProperties: 1,
      additionalProperties: { type: 'array', minItems: 1 },
      examples: ['{nodes: [3, 5]}'],
    },
    given: {
      description:
        'The requests that run once, in order, before the workload or the steps and before any fault, each as OPERATION or {OPERATION: ARGUMENTS}.',
      ...GIVEN_SCHEMA,
    },
    requirements: {
      description: 'The requirements that the scenario gives a node the chance to break, besides those of its steps.',
      ...listSchema({ title: 'requirement', type: 'string' }),
      examples: ['[duplicates]'],
    },
    ...Object.fromEntries(own),
    consistency: {
      title: 'consistency level',
      description: 'For the system bank: the level that it guarantees. It selects the default checks.',
      enum: Object.keys(BANK_LEVEL_NAMES),
      default: 'linearizable',
    },
    emits: EMITS_SCHEMA,
    finally: FINALLY_SCHEMA,
    network: NETWORK_SCHEMA,
    faults: faultsSchema(registries),
    tolerates: toleratesSchema("Overrides these keys of the system's tolerates, for the run and its checks."),
    simulator: {
      description:
        "Which simulator runs your nodes: their language's link (portable), the one for most Linux programs (native), or the first of these that can (auto).",
      enum: [...SIMULATOR_CHOICES],
      default: 'auto',
    },
    checks: checksSchema(registries),
    expect: expectationSchema(registries),
    targets: TARGETS_SCHEMA,
    recorded: {
      description:
        'Whether the expect of each step is a result that was observed, rather than intended. It then excuses no operation that never succeeds, and the faults are optional.',
      type: 'boolean',
      default: false,
    },
    limits: limitsSchema(schemaRef('duration'), 'Timeouts of the harness.'),
  };
  return { ...recordSchema(withAddedKeys(properties, added), ['system']), patternProperties: { '^x-': EXTENSION_KEY } };
}

const SYSTEM_PATH: GrammarSchema = {
  type: 'string',
  pattern: '\\.([yY][aA]?[mM][lL]|[cm]?[jt]s)$',
  examples: ['./my-system.yaml'],
};

const EXTENSION_KEY: GrammarSchema = {
  title: 'x-NAME',
  examples: ['x-NAME'],
  description: 'Ignored. Use such keys to define YAML anchors.',
};

function whenSystemIs(name: string): GrammarSchema {
  return { required: ['system'], properties: { system: { const: name } } };
}

/** Returns the schemas of the sections that depend on the system. */
function sections(registries: CompleteRegistries, name: string | undefined): KeySchemas {
  const system = name === undefined ? undefined : registries.systems[name];
  const added = Object.values(SECTIONS).flatMap((section) => {
    const schema = system && section.schemaFor?.(system);
    return schema ? [[section.name, schema]] : [];
  });
  return {
    nodes: nodesSchema(system && Object.keys(system.mutants)),
    config: (system?.configSchema as GrammarSchema) ?? { type: 'object' },
    workload: workloadSchema(system && Object.keys(system.operations)),
    steps: stepsSchema(system),
    ...Object.fromEntries(added),
  };
}
