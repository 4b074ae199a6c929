import type { CustomModel } from '../../../checkers/base/user-model.js';
import type { CustomChecker } from '../../../checkers/verdict/custom-checker.js';
import type { AnyRules } from '../../../checkers/verdict/rules/types.js';
import type { ErrorRow } from '../../history/error-table.js';
import type { FaultModel } from '../../history/fault-classes.js';
import type { SystemSpec } from '../../history/header.js';
import type { OutcomeWord, Rename } from '../../history/meaning-spec.js';
import type { Body } from '../../hosts/node-api/message.js';
import type { ClientProgram, SessionMemory } from '../../system/clients/operation.js';
import type { GivenList, RequestList, System } from '../../system/system.js';

type Fields = Record<string, unknown>;

/** The sections of a spec that a system file may set. */
export const SPEC_SECTIONS = [
  'mutualExclusion',
  'lamportClock',
  'delivery',
  'transit',
  'snapshots',
  'postings',
  'hashChain',
  'recency',
  'totals',
  'changes',
  'roles',
] as const;

/** The content of a system file. Only a JavaScript file can use the functions. See docs/own-system.md. */
export interface SystemDocument extends Pick<SystemSpec, (typeof SPEC_SECTIONS)[number]> {
  name: string;
  description?: string;
  extends?: string;
  node?: { command: string[]; transport?: 'nats' | 'stdio'; inheritEnv?: string[] };
  /** Nodes that run inside Touchstone, in place of `node`. */
  program?: System['program'];
  config?: Fields;
  vary?: Record<string, unknown[]>;
  /** The numbers of nodes with which the system must work. */
  nodeCounts?: number[];
  accounts?: Record<string, number>;
  operations?: Record<string, OperationDefinition | null>;
  /** The field that each client copies from its latest reply into its next request. */
  session?: string;
  errors?: Record<string, ErrorRow>;
  errorsIn?: string[];
  finalRead?: string | string[];
  setup?: RequestList | System['setup'];
  given?: GivenList;
  messages?: 'open' | Record<string, MessageDefinition | null>;
  events?: string[] | Record<string, MessageDefinition | null>;
  tolerates?: Partial<FaultModel>;
  limits?: System['limits'];
  /** The path of a model, or in a JavaScript file the model itself. */
  model?: string | CustomModel;
  checks?: (string | Record<string, Fields> | CustomChecker | AnyRules)[];
  scenarios?: string;
  specification?: string;
  mutants?: Record<string, MutantEntry>;
  /** @internal No file has this key. A section sets it if the nodes are servers, which know nothing of Touchstone's protocol. */
  servers?: { printed: PrintedEvent[] };
}

export interface MutantEntry extends Pick<SystemDocument, 'description' | 'config' | 'node'> {
  breaks?: string;
}

/** An event that a server reports by printing a line. */
export interface PrintedEvent {
  kind: string;
  fields: string[];
}

/** What the compiler must know about a request that a section builds from a template. */
export interface RequestTemplate {
  /** The names under which the arguments are sent. It replaces the operation's own `rename`. */
  rename: Rename;
  placeholders: string[];
  /** Whether it fixes the fields of the request. */
  hasBody: boolean;
  isRead: boolean;
}

export interface OperationDefinition {
  description?: string;
  /** The operation of the checks' vocabulary that this one is. The default is its own name. */
  means?: string;
  /** A generator for each argument, or a function that returns all arguments. */
  args?: Fields | ((context: ArgumentContext) => Fields);
  weight?: number;
  /** Whether the operation changes nothing that a check reads. */
  readOnly?: boolean;
  /** The type of the request, or a function that builds its body. */
  request?: string | ((args: Fields, context: { tx: string; memory: SessionMemory }) => Body);
  replyType?: string;
  reply?: object;
  rename?: Rename;
  results?: Record<string, OutcomeWord>;
  errors?: Record<string, ErrorRow>;
  errorsIn?: string[];
  /** Converts the fields of a reply to the result that is recorded. */
  result?(reply: Fields, context: { memory: SessionMemory }): Fields;
  program?: ClientProgram['program'];
  /** @internal No file has this key. A section sets it. */
  template?: RequestTemplate;
  /** @internal Its meaning sets this. */
  joinsTransaction?: boolean;
}

/** A message between nodes, or a local event. */
export interface MessageDefinition {
  description?: string;
  fields?: object;
  rename?: Rename;
}

/** What a function that generates arguments receives. It must take all its randomness from here. */
export interface ArgumentContext {
  /** The number of the operation within the run, from 0. */
  ordinal: number;
  client: string;
  /** The node that the request goes to. */
  at: string;
  nodes: readonly string[];
  accounts: readonly string[];
  /** Returns a number in [0, 1). */
  random(): number;
  /** Returns an integer from `low` to `high`, inclusive. */
  int(low: number, high: number): number;
  oneOf<Value>(values: readonly Value[]): Value;
  /** Returns a positive integer that no other call in the run returns. */
  unique(): number;
}
