import { RUN_OPTIONS, VERDICT_OPTIONS } from '../../../app/options/option-table.js';
import type { Requirements } from '../../../app/options/run-request.js';
import { TRANSPORTS, type Transport } from '../../../hosts/node-api/transport.js';
import { MAX_SCENARIO_NODES } from '../../../scenario/schema/nodes.js';
import { closedRecord } from '../../../support/data/closed-record.js';
import { isCertainlyValid } from '../../../support/data/schema-fast-path.js';
import type { GeneratorInputs } from '../../search/explore/scenario-source.js';

/**
 * What a coordinator publishes about a scenario. It identifies code, and never supplies any: a worker only compares the
 * commands and file names in it with its own.
 */
export interface JobDescription {
  version: string;
  /** The digest of Touchstone's own code, which distinguishes development builds of one version. */
  build: string;
  /** `files` is present if the system comes from a system file. */
  system: { name: string; files?: FileDigests };
  scenario: {
    /** For messages only. */
    file: string;
    /** The scenario as it is recorded in a history. */
    document: Record<string, unknown>;
    /** The `line:column` of each expectation in the original file, because results refer to them. */
    locations: string[];
    /** The digest of the resolved scenario, without its seed and its commands. */
    digest: string;
  };
  /** Present if each seed generates a scenario. `scenario` is then the pilot. */
  generator?: GeneratorInputs;
  /** The digests of the findings that do not fail the search. */
  known?: string[];
  /** The user's programs that nodes run. */
  programs: (ProgramDigest & { nodes: string[]; transport?: Transport })[];
  client?: ProgramDigest;
  requirements: Requirements;
}

/** The SHA-256 of each file, by a name that does not depend on where the program is installed. */
export type FileDigests = Record<string, string>;

/** Identifies a user's program. */
export interface ProgramDigest {
  /** The command, without the folders of its paths and without logins. */
  words: string[];
  files: FileDigests;
}

const TEXT = { type: 'string' };
const TEXTS = { type: 'array', items: TEXT };
const FILES = { type: 'object', additionalProperties: TEXT };

const AMOUNT = { type: 'number', minimum: 0, maximum: 1e9 };

const FACTOR = { type: 'number', minimum: 0.1, maximum: 1000 };
const FACTORS = { type: 'array', minItems: 1, items: FACTOR };
const RUN_SHAPE = {
  type: 'object',
  properties: {
    scaleFactors: FACTORS,
    storm: { type: 'object', properties: { min: FACTOR, choices: FACTORS, maxMs: AMOUNT } },
    load: { type: 'object', properties: { minClients: FACTOR } },
  },
};

/** What the generator makes of this data is parsed like any scenario, so only the sizes of its loops need checking here. */
const GENERATOR = closedRecord(
  {
    setups: {
      type: 'array',
      minItems: 1,
      items: {
        type: 'object',
        required: ['nodes'],
        properties: { nodes: { type: 'integer', minimum: 1, maximum: MAX_SCENARIO_NODES } },
      },
    },
    profile: {
      type: 'object',
      required: [
        'scaleMs',
        'startupMs',
        'latencyMs',
        'maxDelayMs',
        'timersMs',
        'idleStepsPerSecond',
        'retryStepsPerSecond',
      ],
      properties: {
        scaleMs: { ...AMOUNT, minimum: 1 },
        startupMs: AMOUNT,
        warmUpMs: AMOUNT,
        latencyMs: AMOUNT,
        maxDelayMs: AMOUNT,
        timersMs: { type: 'array', maxItems: 100, items: AMOUNT },
        idleStepsPerSecond: AMOUNT,
        retryStepsPerSecond: AMOUNT,
        shape: RUN_SHAPE,
      },
    },
  },
  { faults: { type: 'object', additionalProperties: { type: 'boolean' } } },
);

const DESCRIPTION_SCHEMA = closedRecord(
  {
    version: TEXT,
    build: TEXT,
    system: closedRecord({ name: TEXT }, { files: FILES }),
    scenario: closedRecord({ file: TEXT, document: { type: 'object' }, locations: TEXTS, digest: TEXT }),
    programs: {
      type: 'array',
      items: closedRecord({ words: TEXTS, files: FILES, nodes: TEXTS }, { transport: { enum: [...TRANSPORTS] } }),
    },
    requirements: closedRecord(
      {},
      Object.fromEntries(VERDICT_OPTIONS.map((name) => [name, RUN_OPTIONS[name].value.schema!])),
    ),
  },
  { client: closedRecord({ words: TEXTS, files: FILES }), generator: GENERATOR, known: TEXTS },
);

/** Returns a value from a queue or a file as a description, or undefined if it lacks a field or has an unknown one. */
export function parseJobDescription(value: unknown): JobDescription | undefined {
  return isCertainlyValid(value, DESCRIPTION_SCHEMA) ? (value as JobDescription) : undefined;
}
