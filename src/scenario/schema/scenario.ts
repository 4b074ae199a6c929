import type { CompleteRegistries } from '../registries.js';
import { checksSchema, expectationSchema } from './checks.js';
import { type GrammarSchema, recordSchema, SCHEMA_DEFINITIONS } from './definitions.js';
import { faultsSchema, stepFaultSchema } from './faults.js';
import { LIMITS_SCHEMA, NETWORK_SCHEMA } from './network.js';
import { nodesSchema } from './nodes.js';
import { FINALLY_SCHEMA, stepsSchema } from './steps.js';
import { workloadSchema } from './workload.js';

/**
 * The scenario language as one JSON Schema, for editors. The sections that a system decides hang on `system:` by
 * if/then; only the names of mutants are left open, which change too often for a file. Two conventions hold
 * throughout, so that mistakes can be told in few words: alternatives stand under `anyOf`, and an alternative that is a
 * map is known by its first required key.
 */
export function editorSchema(registries: CompleteRegistries): GrammarSchema {
  const systems = Object.keys(registries.systems);
  const sectionsOf = (name: string | undefined): GrammarSchema => {
    const { nodes: _mutants, ...rest } = sections(registries, name);
    return rest;
  };
  const known = { required: ['system'], properties: { system: { enum: systems } } };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Touchstone scenario',
    ...topLevelSchema(registries, { ...SYSTEM_SECTIONS, nodes: nodesSchema(undefined) }),
    allOf: [
      // biome-ignore lint/suspicious/noThenProperty: JSON Schema's own word.
      ...systems.map((name) => ({ if: whenSystemIs(name), then: { properties: sectionsOf(name) } })),
      // biome-ignore lint/suspicious/noThenProperty: JSON Schema's own word.
      { if: { not: known }, then: { properties: sectionsOf(undefined) } },
    ],
    $defs: definitions(registries),
  };
}

/** The same for one system, with its sections in their places; of no system, their shape alone. */
export function schemaForSystem(registries: CompleteRegistries, system: string | undefined): GrammarSchema {
  return { ...topLevelSchema(registries, sections(registries, system)), $defs: definitions(registries) };
}

function definitions(registries: CompleteRegistries): Record<string, GrammarSchema> {
  return { ...SCHEMA_DEFINITIONS, stepFault: stepFaultSchema(registries) };
}

type Sections = Record<'nodes' | keyof typeof SYSTEM_SECTIONS, GrammarSchema>;

const SYSTEM_SECTIONS = {
  config: { description: "The system's configuration: see specs/<system>." },
  workload: { description: 'Random operations. Either this or steps.' },
  steps: { description: 'Exact operations, one after the other. Either this or workload.' },
};

function topLevelSchema(registries: CompleteRegistries, sections: Sections): GrammarSchema {
  const properties = {
    scenario: {
      title: 'title',
      description: 'What the scenario shows, in a few words.',
      type: 'string',
      pattern: '^[^\\n]{1,200}$',
      examples: ['slow replies'],
    },
    system: { title: 'system', description: 'The system under test.', enum: Object.keys(registries.systems) },
    seed: {
      description: 'Every draw of the run follows from it.',
      type: 'integer',
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      default: 1,
    },
    host: {
      description: 'Where it can run: on any host, only in the simulator (virtual time), or only as processes on NATS.',
      enum: ['any', 'sim', 'nats'],
      default: 'any',
    },
    ...sections,
    finally: FINALLY_SCHEMA,
    network: NETWORK_SCHEMA,
    faults: faultsSchema(registries),
    checks: checksSchema(registries),
    expect: expectationSchema(registries),
    limits: LIMITS_SCHEMA,
  };
  return { ...recordSchema(properties, ['scenario', 'system']), patternProperties: { '^x-': EXTENSION_KEY } };
}

const EXTENSION_KEY: GrammarSchema = {
  title: 'x-NAME',
  description: 'Anything: a place for &anchors that *aliases repeat.',
};

function whenSystemIs(name: string): GrammarSchema {
  return { required: ['system'], properties: { system: { const: name } } };
}

/** What depends on the system. */
function sections(registries: CompleteRegistries, name: string | undefined): Sections {
  const system = name === undefined ? undefined : registries.systems[name];
  return {
    nodes: nodesSchema(system && Object.keys(system.mutants)),
    config: (system?.configSchema as GrammarSchema) ?? { type: 'object' },
    workload: workloadSchema(system && Object.keys(system.operations)),
    steps: stepsSchema(system),
  };
}
