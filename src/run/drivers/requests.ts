import { isUnavailableCode } from '../../history/error-codes.js';
import { USER_ARGUMENT } from '../../history/event.js';
import { listOverwrittenKeys } from '../../history/overwrites.js';
import { listReferences, sourceOfReference } from '../../history/references.js';
import { isUpdate } from '../../history/updates.js';
import { sampleDuration } from '../../hosts/node-api/duration.js';
import { keyedRandom, pickWeighted } from '../../hosts/node-api/random.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import { accountsByCluster, areNodeAccounts, createAccountSampler } from '../../system/clients/account-sampler.js';
import { splitMix } from '../../system/clients/mix.js';
import {
  accountsInArguments,
  type GenerationContext,
  nodesServing,
  transferShareOf,
} from '../../system/clients/operation.js';
import type { OperationCompletion, OperationRequest } from '../../system/clients/session.js';
import { createStickyContacts, nodeAfter } from '../../system/clients/sticky-contacts.js';
import { boundaryOf } from '../../system/clients/transactions.js';
import type { WorkloadContext } from './driver.js';
import { periodAt } from './periods.js';
import { drawTransactionSteps } from './transaction-shapes.js';
import { createTroubledKeys, type TroubledKey, type TroubledKeyPorts } from './troubled-keys.js';

/** Generates the operations of a workload, and chooses the nodes to contact. */
export interface RequestGenerator {
  /**
   * Returns a client's nth operation. Its name, accounts and amount depend only on the seed, the client, the ordinal and
   * the period at `position`, which is the time in the schedule. It goes to the `target` if that node can serve it.
   * An operation that needs a result which does not exist yet is replaced by its source. With `singleWriterKeys`, an update gets
   * other arguments if its key is another client's, and is replaced by a read if it finds no key.
   */
  generate(
    client: string,
    clientIndex: number,
    ordinal: number,
    position?: number,
    target?: RequestTarget,
  ): OperationRequest;
  /** Returns a further operation of one kind for one node. If that kind can change the state, the operation tries to, if possible on `key`. */
  generateFor(client: string, clientIndex: number, target: RequestTarget, key?: string): OperationRequest;
  /** Returns the keys that may be stuck. `observe` updates them, and so does `observeKeys`, which does nothing else. */
  listTroubledKeys(): TroubledKey[];
  observeKeys(request: OperationRequest, completion: OperationCompletion): void;
  /** Whether a request updates a key, so that its answer can show whether that is stuck. */
  isProbeOf(request: OperationRequest, key: string): boolean;
  /** Whether an update has met a conflict, and not a regular refusal. */
  isConflict(request: OperationRequest, completion: OperationCompletion): boolean;
  /** Call when an operation has completed, so that later ones can depend on its node and its result. */
  observe(client: string, request: OperationRequest, completion: OperationCompletion): void;
  /** Whether an operation of this kind has ever succeeded at this node. */
  hasServed(at: string, name: string): boolean;
  /** With `redirect`, returns what follows a refused operation at once, unless all nodes have been `tried`. */
  findRedirect(
    request: OperationRequest,
    completion: OperationCompletion,
    tried: readonly string[],
  ): RequestTarget | undefined;
}

type RequestTarget = Pick<OperationRequest, 'at' | 'name'>;

/** How often `generateFor` draws arguments, to find some that the node can serve. */
const MAX_DRAWS = 100;
/** How often an update draws arguments, to find a key that its client may write. */
const MAX_KEY_DRAWS = 8;
/** The share of the draws that the operations of a contended period have in common. */
const SHARED_DRAWS = 0.8;

export function createRequestGenerator(
  workload: ScenarioWorkload,
  context: WorkloadContext & TroubledKeyPorts,
): RequestGenerator {
  const { mix, amount, route, keys, crossShard } = workload;
  const { seed, nodes, accounts, placement, operations, config } = context;
  const hasNodeAccounts = areNodeAccounts(accounts, nodes);
  const sampler =
    keys &&
    createAccountSampler(
      // Skew applies within a cluster, so a node that holds only its own account must not count as one.
      hasNodeAccounts ? [accounts] : accountsByCluster(accounts, placement.latest.holders),
      keys,
      crossShard && crossShard / transferShareOf(mix, operations),
    );
  const nodeSampler = hasNodeAccounts ? sampler : undefined;
  const contacts = createStickyContacts();
  const { contactIn } = contacts;
  const state = {};
  const indefinite = new Map<string, number>();
  let generated = context.firstOrdinal ?? 0;
  /** For each kind of operation, the node that served it last. It is usually the leader. */
  const servers = new Map<string, string>();
  const served = new Set<string>();
  const start = context.now();
  const { reads } = splitMix(mix, operations);
  const readerMix = reads.length > 0 ? Object.fromEntries(reads.map((name) => [name, mix[name]!])) : mix;
  const mayOverwrite = createKeyOwners(workload);
  const doubts = createDoubtBudget(workload, reads);
  const troubled = createTroubledKeys(context);

  const drawSteps = (generation: GenerationContext, think: ScenarioWorkload['think'] | undefined) =>
    drawTransactionSteps(generation, {
      operations,
      mix,
      nextOrdinal: () => generated++,
      mayOverwrite: (meaning, args) => mayOverwrite(generation.clientIndex!, meaning, args),
      think: think && ((random) => sampleDuration(think, random)),
    });

  function generate(
    client: string,
    clientIndex: number,
    ordinal: number,
    position = context.now() - start,
    target?: RequestTarget,
  ): OperationRequest {
    const draw = (purpose: string) => keyedRandom(seed, purpose, client)(ordinal);
    const pickNode = (among: readonly string[]): string => {
      if (target !== undefined && among.includes(target.at)) return target.at;
      if (route === 'sticky') return contactIn(among);
      return among[(route === 'own' ? clientIndex : Math.floor(draw('route') * among.length)) % among.length]!;
    };
    const period = periodAt(workload, position);
    const drawArgument = period?.contend ? shareDraws(draw, seed, period.from) : draw;
    // Draws are keyed, so a transfer that samples its pair gets this node as the sender.
    const at = nodeSampler?.pair(drawArgument)[0] ?? pickNode(nodes);
    const isReader = clientIndex < (period?.readers ?? 0) || doubts.sparesUpdate(draw);
    const name = target?.name ?? pickWeighted(draw('mix'), isReader ? readerMix : mix);
    const operation = operations[name]!;
    const generation = {
      ...{ at, client, clientIndex, indefinite: indefinite.get(client) ?? 0, ordinal: generated++ },
      ...{ draw: drawArgument, drawDistinct: draw },
      ...{ nodes, accounts, sampler, placement: placement.latest, amount, config, state },
    };
    let args = operation.draw(generation);
    const isAllowed = () => mayOverwrite(clientIndex, operation.meaning?.means ?? name, args);
    for (let draws = 1; draws < MAX_KEY_DRAWS && !isAllowed(); draws++)
      args = operation.draw({ ...generation, draw: (purpose) => draw(`${purpose}, draw ${draws}`) });
    if (target === undefined && reads.length > 0 && !isAllowed())
      return generate(client, clientIndex, ordinal, position, { at, name: pickWeighted(draw('read'), readerMix) });
    const { users } = operation;
    if (users !== undefined) args[USER_ARGUMENT] = users[Math.floor(draw('user') * users.length)];
    const map = placement.of(client);
    if (route === 'sticky') {
      for (const [contact, account] of Object.entries(operation.contacts ?? {}))
        args[contact] = contactIn(map.holders(String(args[account])));
    }
    const serving = nodesServing(operation, args, map);
    const steps = boundaryOf(operation) && drawSteps(generation, target ? undefined : (period ?? workload).think);
    const request = {
      at: serving === undefined ? at : pickNode(serving),
      name,
      operation,
      arguments: args,
      ...(steps && { steps }),
    };
    const routed = route === 'sticky' ? { ...request, contacts } : request;
    if (operation.references === undefined) return routed;
    // Each result is half as likely as the next, so that requests meet on what is new.
    const age = target === undefined ? Math.clz32(drawArgument('age') * 2 ** 32) : 0;
    const references = listReferences(args).filter((one) => operation.references!.includes(one));
    const filled = context.results!.fill(routed, references, age);
    if (!('why' in filled)) return filled;
    context.results!.recordMissing(filled);
    return generate(client, clientIndex, ordinal, position, { at, name: sourceOfReference(filled.from) });
  }

  return {
    generate,

    generateFor(client, clientIndex, target, key) {
      for (let draws = 1; ; draws++) {
        const request = generate(client, clientIndex, generated, undefined, target);
        const { readOnly } = request.operation;
        const isEmpty =
          isUpdate({ do: target.name }, readOnly) && !isUpdate({ ...request.arguments, do: target.name }, readOnly);
        const hasKey = key === undefined || troubled.isProbeOf(request, key);
        if ((request.at === target.at && !isEmpty && hasKey) || draws === MAX_DRAWS) return request;
      }
    },

    listTroubledKeys: () => troubled.list((name) => servers.get(name)),
    observeKeys: troubled.observe,
    isProbeOf: troubled.isProbeOf,
    isConflict: troubled.isConflict,
    hasServed: (at, name) => served.has(`${at} ${name}`),

    findRedirect({ at, name }, { kind, errorCode, timedOut }, tried) {
      if (!workload.redirect || kind === 'ok' || !(timedOut || isUnavailableCode(errorCode))) return undefined;
      const inTurn = nodes.map((_, i) => nodes[(nodes.indexOf(at) + i) % nodes.length]!);
      const next = [servers.get(name) ?? at, ...inTurn].find((node) => !tried.includes(node));
      return next === undefined ? undefined : { at: next, name };
    },

    observe(client, request, completion) {
      const { at, name, operation, arguments: args } = request;
      const { kind, result, errorCode, repliers = [] } = completion;
      if (workload.calm === 'all') troubled.observe(request, completion);
      if (workload.adaptive) {
        const wasUnavailable = kind === 'fail' && isUnavailableCode(errorCode);
        operation.learn?.({ arguments: args, result: kind === 'ok' ? result : undefined, wasUnavailable }, { state });
      }
      if (kind === 'ok') servers.set(name, at);
      if (kind === 'ok' && result.ok !== false) served.add(`${at} ${name}`);
      if (kind === 'info') indefinite.set(client, (indefinite.get(client) ?? 0) + 1);
      doubts.observe(name, kind);
      if (route !== 'sticky') return;
      const contacted = [at, ...Object.keys(operation.contacts ?? {}).map((contact) => args[contact])];
      for (const cluster of new Set(accountsInArguments(operation, args).map(placement.of(client).holders))) {
        const contact = contactIn(cluster);
        // An operation that began before the contact last changed says nothing about the current one.
        if (!contacted.includes(contact)) continue;
        const fallback = kind === 'info' ? nodeAfter(contact, cluster) : contact;
        contacts.setContact(cluster, repliers.findLast((node) => cluster.includes(node)) ?? fallback);
      }
    },
  };
}

/** Spreads `maxInDoubt` over the run: the more of it is used up, the more operations are reads. */
function createDoubtBudget({ maxInDoubt }: ScenarioWorkload, reads: readonly string[]) {
  let inDoubt = 0;
  return {
    sparesUpdate: (draw: (purpose: string) => number) =>
      maxInDoubt !== undefined && draw('doubt') < inDoubt / maxInDoubt,
    observe(name: string, kind: OperationCompletion['kind']): void {
      if (kind === 'info' && !reads.includes(name)) inDoubt++;
    },
  };
}

/** Returns whether a client may send an operation. The keys that get a single writer go to the clients in turn, as they first occur. */
function createKeyOwners({ singleWriterKeys: share = 0, clients }: ScenarioWorkload) {
  const EVERYONE = -1;
  const owners = new Map<string | undefined, number>();
  function chooseOwner(): number {
    const owned = Math.floor(owners.size * share);
    return Math.floor((owners.size + 1) * share) > owned ? owned % clients : EVERYONE;
  }
  return (clientIndex: number, meaning: string, args: Record<string, unknown>): boolean =>
    share === 0 ||
    listOverwrittenKeys(meaning, args).every((key) =>
      [EVERYONE, clientIndex].includes(owners.getOrInsertComputed(JSON.stringify(key), chooseOwner)),
    );
}

/** Replaces most draws with one number per purpose and period. Half of those numbers are at an end of the range. */
function shareDraws(draw: (purpose: string) => number, seed: number, period: number): typeof draw {
  return (purpose) => {
    if (draw(`shared ${purpose}`) >= SHARED_DRAWS) return draw(purpose);
    const stretched = 2 * keyedRandom(seed, purpose, `period ${period}`)(0) - 0.5;
    return Math.min(Math.max(stretched, 0), 1 - 2 ** -32);
  };
}
