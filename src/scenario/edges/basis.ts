/** What all edge scenarios of a system start from: a small cluster, and valid calls of its operations. */

import { holdersOf } from '../../history/groups.js';
import { sourceOfReference } from '../../history/references.js';
import type { Requirement } from '../../history/requirement.js';
import { traitsOf } from '../../history/traits.js';
import type { Body } from '../../hosts/node-api/message.js';
import { keyedRandom } from '../../hosts/node-api/random.js';
import { SystemFileError } from '../../support/user-code/system-file-error.js';
import { createSharedDraw, splitMix } from '../../system/clients/mix.js';
import { nodesServing } from '../../system/clients/operation.js';
import { createRunPlacement, type PlacementMap } from '../../system/clients/placement.js';
import { startCoroutine } from '../../system/clients/session.js';
import { boundaryOf } from '../../system/clients/transactions.js';
import { type EdgeKind, type EdgeTarget, parseEdgeTarget } from '../../system/edge-kinds.js';
import { isOwnRequirement, requirementsOf } from '../../system/requirements.js';
import type { EdgeSetup, System } from '../../system/system.js';

export type Fields = Record<string, unknown>;

/** A request as a step writes it. */
export interface EdgeCall {
  at: string;
  operation: string;
  args: Fields;
}

/** One derived scenario, without the keys that all have. */
export interface Edge {
  name: string;
  title: string;
  /** What it tests, for the comment at its top. */
  comment: string;
  /** The sentences under which it is filed. They all have the same level. */
  requirements: readonly Requirement[];
  keys: Fields;
}

export interface EdgeOptions {
  /** The settings of `--config`. */
  config?: Fields | undefined;
  isSimulated?: boolean | undefined;
}

export interface EdgeBasis extends EdgeOptions {
  system: System;
  setup: EdgeSetup;
  nodes: readonly string[];
  /** The configuration that the nodes get, with its defaults. */
  settings: Fields;
  /** The initial balances, unless a scenario sets others. */
  balances: Readonly<Record<string, number>>;
  placement: PlacementMap;
  /** The names of the operations in the mix. */
  updates: readonly string[];
  reads: readonly string[];
  /**
   * Whether the specification fixes the reply to each request, so that a step can expect it. Otherwise a correct node may fail
   * any request, and only the checkers judge the results.
   */
  isExact: boolean;
  /** The nodes at which a script tries each thing. Which node of an unknown design serves requests is unknown too. */
  contacts: readonly string[];
  /** Whether the system's timers are unknown, so that only requests can show when it serves. */
  awaitsService: boolean;
  /** Otherwise, how long the nodes take to elect a leader. */
  warmUpMs: number;
  /** Whether a client keeps its guarantees at another node. */
  mayMove: boolean;
}

export function createEdgeBasis(system: System, setup: EdgeSetup, options: EdgeOptions): EdgeBasis {
  const { spec, operations } = system;
  const { firstNodeNumber, prescribesProtocol: isExact } = traitsOf(spec);
  const nodes = Array.from({ length: setup.nodes }, (_, i) => `n${firstNodeNumber + i}`);
  const settings = system.configure({ ...setup.config, ...options.config }, nodes);
  const groups = system.groups?.(settings, nodes);
  const required = Object.keys(operations).filter((name) => operations[name].feature === undefined);
  const mix = setup.mix ?? system.defaultMix ?? Object.fromEntries(required.map((name) => [name, 1]));
  const { updates: allUpdates, reads } = splitMix(mix, operations);
  // A step with a read or a write gets a transaction of its own.
  const updates = allUpdates.filter((name) => boundaryOf(operations[name]) === undefined);
  const findsItsServer = isExact || updates.every((name) => 'program' in operations[name]);
  return {
    ...options,
    system,
    setup,
    nodes,
    settings,
    updates,
    reads,
    isExact,
    balances: system.accounts(settings, nodes),
    placement: createRunPlacement(holdersOf({ nodes, spec, ...(groups && { groups }) }), nodes).latest,
    contacts: findsItsServer && updates.length > 0 ? nodes.slice(0, 1) : nodes,
    awaitsService: !isExact && system.maxIdleMs === undefined,
    warmUpMs: 2 * (system.maxIdleMs?.(settings) ?? 0),
    mayMove: setup.anyNode ?? system.movesClients ?? false,
  };
}

/** Enough for several timers of a minute in a row. A simulated wait is cheap, and ends as soon as the system has done its work. */
const SIMULATED_PATIENCE = '300s';

export interface ClusterOptions {
  config?: Fields | undefined;
  /** Whether some requests may never get a reply. Their clients must not wait for all of the patience. */
  losesRequests?: boolean | undefined;
}

function chooseLimits({ setup, system, awaitsService, isSimulated }: EdgeBasis, losesRequests = false) {
  if (!awaitsService || !isSimulated) return setup.limits;
  const { patience = SIMULATED_PATIENCE, timeout } = system.limits ?? {};
  const mayIgnoreRequests = system.spec.checkOptions?.progress?.everyNode === false;
  const isPatient = timeout === undefined && !losesRequests && !mayIgnoreRequests;
  return { patience, ...(isPatient && { timeout: patience }), ...setup.limits };
}

/** Returns the keys of a scenario that describe its cluster. */
export function describeCluster(basis: EdgeBasis, { config, losesRequests }: ClusterOptions): Fields {
  const { setup, system } = basis;
  const limits = chooseLimits(basis, losesRequests);
  return { nodes: { count: setup.nodes }, config: config ?? setup.config, limits, given: system.given };
}

/** Each node has its own client, because a system may give its guarantees only to a client that stays with one node. */
export function clientAt({ nodes }: EdgeBasis, node: string): string {
  return `c${nodes.indexOf(node) + 1}`;
}

export function argumentSchemasOf({ system }: EdgeBasis, operation: string): Record<string, Fields> {
  return Object(system.operations[operation].arguments).properties ?? {};
}

/** Returns the names by which a mark may refer to one argument of an operation, or to any. They are the checks' and the user's. */
export function listArgumentNames({ operations }: System, operation: string, argument?: string): string[] {
  const { meaning, arguments: schema } = operations[operation];
  return (argument === undefined ? Object.keys(Object(schema).properties ?? {}) : [argument])
    .flatMap((name) => [name, meaning?.rename?.[name] ?? name])
    .flatMap((name) => [name, `${operation}.${name}`]);
}

/** Returns the call, sent to a node that can serve it. */
export function routeCall({ system, placement }: EdgeBasis, call: EdgeCall): EdgeCall {
  const serving = nodesServing(system.operations[call.operation], call.args, placement);
  return serving === undefined || serving.includes(call.at) ? call : { ...call, at: serving[0] };
}

export interface Drawing {
  /** The calls of one round meet on one key or account. */
  round: number;
  /** Is added to each unique value, and to each amount. */
  offset?: number;
  /** Whether the arguments are drawn at random, instead of meeting those of the round's other calls. */
  isRandom?: boolean;
}

/** Moves the shared draws, so that successive rounds meet on different keys. */
const ROUND_SHIFT = 0.37;

/** Draws the arguments of an operation as a workload does. Unique values differ between rounds and operations. */
export function drawCall(basis: EdgeBasis, operation: string, at: string, drawing: Drawing): EdgeCall {
  const { round, offset = 0, isRandom } = drawing;
  const { system, nodes, balances, placement, settings } = basis;
  const names = Object.keys(system.operations);
  const ordinal = offset + round * names.length + names.indexOf(operation);
  const shared = createSharedDraw();
  const drawDistinct = (purpose: string) => keyedRandom(1, purpose, operation)(round);
  const args = system.operations[operation].draw({
    at,
    client: clientAt(basis, at),
    ordinal,
    nodes,
    accounts: Object.keys(balances),
    placement,
    amount: [offset + 1, offset + 6],
    config: settings,
    state: {},
    draw: isRandom ? drawDistinct : (purpose) => (shared(purpose) + ROUND_SHIFT * round) % 1,
    drawDistinct,
  });
  return routeCall(basis, { at, operation, args });
}

/** Returns the operations, each after those whose results it needs. */
export function withSourceOperations({ system }: EdgeBasis, operations: readonly string[]): string[] {
  const expand = (name: string): string[] => [
    ...(system.operations[name].references ?? []).map(sourceOfReference).flatMap(expand),
    name,
  ];
  return [...new Set(operations.flatMap(expand))];
}

/** Returns the first body that a new client sends for a call. If that cannot be known before a run, it returns why. */
export function tryFirstRequest({ system, placement }: EdgeBasis, call: EdgeCall, tx: string): Body | string {
  const context = { at: call.at, tx, memory: {}, placement };
  try {
    const first = startCoroutine(system.operations[call.operation], call.args, context).next();
    return (first.done ? undefined : first.value.ask?.[0]?.body) ?? 'it does not begin with a request';
  } catch (error) {
    // A user's function may need the value of a reference, or what an earlier reply has left in the client's memory.
    if (error instanceof SystemFileError) return error.message;
    throw error;
  }
}

/** Like `tryFirstRequest`, but without the reason. `listEdgeOmissions` reports that. */
export function buildFirstRequest(basis: EdgeBasis, call: EdgeCall, tx: string): Body | undefined {
  const body = tryFirstRequest(basis, call, tx);
  return typeof body === 'string' ? undefined : body;
}

export type EdgeMark = EdgeTarget & { requirement: Requirement };

/** Returns the words of `data-edges` that have this kind. Those of the system's own specification come last. */
export function listEdgeMarks({ system }: EdgeBasis, kind: EdgeKind): EdgeMark[] {
  return requirementsOf(system)
    .flatMap((requirement) => (requirement.edges ?? []).map((word) => ({ ...parseEdgeTarget(word), requirement })))
    .filter((mark) => mark.kind === kind);
}

/** Returns the sentences under which a kind of edge is filed: those of the strictest level, and the user's if there are any. */
export function findMarked(basis: EdgeBasis, kind: EdgeKind): Requirement[] {
  const marked = [...new Set(listEdgeMarks(basis, kind).map(({ requirement }) => requirement))];
  const prefer = (among: Requirement[], isPreferred: (one: Requirement) => boolean) =>
    among.some(isPreferred) ? among.filter(isPreferred) : among;
  const strictest = prefer(marked, ({ level }) => level === 'must');
  return prefer(strictest, ({ name }) => isOwnRequirement(basis.system, name));
}
