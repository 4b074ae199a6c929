import { ERROR_CODES } from '../../../history/error-codes.js';
import type { MisspelledExport } from '../../../history/member-output.js';
import type { Body } from '../../../hosts/node-api/message.js';
import { didYouMean } from '../../../support/text/did-you-mean.js';
import {
  type Adapter,
  type AdapterCluster,
  type AdapterMember,
  type AdapterRoute,
  DeadlineError,
  describeAdapterError,
  isAdapterMistake,
  isSuspectError,
  ReplyLimitError,
  withDeadline,
} from './adapter.js';
import type { AdapterCall, AdapterFeatures, AdapterReply, OperatorCall, StateCall } from './api/adapter-protocol.js';

/** Answers the calls that concern the whole cluster. Rejects with the adapter's own exception. */
export async function callAdapterHook(
  adapter: Adapter,
  call: Exclude<AdapterCall, StateCall>,
  options: { cluster: AdapterCluster; timeoutMs: number },
): Promise<AdapterReply> {
  const { cluster } = options;
  const findMember = (name: string) =>
    [cluster.members, ...Object.values(cluster.groups)].flat().find((one) => one.name === name)!;
  switch (call.hook) {
    case 'load':
      return { value: listFeatures(adapter) };
    case 'leader': {
      const { shard: name } = call;
      const members = name === undefined ? cluster.members : cluster.shards![name]!;
      const leader = await adapter.leader?.(cluster, { name, members });
      return { value: typeof leader === 'string' ? leader : leader?.name };
    }
    case 'probe':
      return summarizeProbes(await Promise.all(cluster.members.map((member) => probe(member, call.request))));
    case 'check-health':
      // Most runs need no HTTP client, and loading one takes time in each simulated run.
      return (await import('./health-check.js')).checkHealth(findMember(call.member), call);
    case 'prepare':
      await adapter.prepare?.(cluster);
      return {};
    case 'recovered':
      if (adapter.recovered === undefined) return openEach();
      if (((await adapter.recovered(cluster)) as unknown) === false) throw new Error('it returned false');
      return {};
    default:
      return operate(call);
  }

  async function operate({ hook, name, member: subject }: OperatorCall): Promise<AdapterReply> {
    const member = findMember(subject);
    try {
      const result = hook === 'action' ? adapter.actions![name!]!(cluster, member) : adapter[hook]!(cluster, member);
      // This is how `invoke` reports a failure.
      const { error, text = error } = Object(await result);
      // A repeated `leave` may find nothing to remove.
      if (hook !== 'leave' && (await result) === false) throw new Error('it returned false');
      if (error) throw new Error(typeof text === 'string' ? text : JSON.stringify(text));
      return {};
    } catch (error) {
      if (isAdapterMistake(error)) throw error;
      const text = `in "${name ?? hook}": ${describeAdapterError(error)}`;
      return { error: text, isSuspect: isSuspectError(error) };
    }
  }

  async function openEach(): Promise<AdapterReply> {
    for (const member of cluster.members)
      try {
        closeQuietly(await adapter.open(member, cluster, NO_ROUTE));
      } catch (error) {
        if (isAdapterMistake(error)) throw error;
        return { error: `in "open": ${describeAdapterError(error)}`, member: member.name };
      }
    return {};
  }

  function closeQuietly(connection: unknown): void {
    Promise.resolve(connection)
      .then((one) => adapter.close?.(one))
      .catch(() => {});
  }

  async function probe(member: AdapterMember, request: Body): Promise<Probe> {
    const deadline = performance.now() + options.timeoutMs;
    const opening = Promise.resolve().then(() => adapter.open(member, cluster, NO_ROUTE));
    try {
      const result = opening.then((connection) =>
        adapter.invoke(connection, structuredClone(request), cluster, NO_ROUTE),
      );
      const { error, text } = Object(await withDeadline(result, deadline, 'the request'));
      if (error === undefined || ANSWER_CODES.includes(error)) return { outcome: 'answered' };
      throw new Error(text ?? `error ${error}`);
    } catch (error) {
      // The workload reports a mistake or a limit, if it meets it too.
      if (isAdapterMistake(error) || error instanceof ReplyLimitError) return { outcome: 'answered' };
      const text = describeAdapterError(error);
      const isRefused = /ECONNREFUSED|connection.refused/i.test(text);
      const outcome = isRefused ? 'refused' : error instanceof DeadlineError ? 'silent' : 'failed';
      // An `unrecovered` event quotes this text, so stored histories replay only while it stays the same.
      return { outcome, error: `in a ${request.type} at ${member.name}: ${text}` };
    } finally {
      closeQuietly(opening);
    }
  }
}

function listFeatures(adapter: Adapter): AdapterFeatures {
  const { leader, recovered, actions, leave, join } = adapter;
  const features: AdapterFeatures = { leader: leader !== undefined, recovered: recovered !== undefined };
  const addMistake = (kind: string, text: string) => (features.mistakes = { ...features.mistakes, [kind]: text });
  const findNonFunction = (functions: object) =>
    Object.entries(functions).find(([, value]) => typeof value !== 'function')?.[0];
  if (actions !== undefined) {
    const isMap = typeof actions === 'object' && actions !== null && !Array.isArray(actions);
    const wrong = isMap ? findNonFunction(actions) : undefined;
    if (!isMap) addMistake('action', 'the adapter\'s "actions" must be an object, as in {NAME(cluster, member) {...}}');
    else if (wrong !== undefined) addMistake('action', `the adapter's action "${wrong}" is not a function`);
    else if (Object.keys(actions).length > 0) features.actions = Object.keys(actions);
  }
  if (leave !== undefined || join !== undefined) {
    const wrong = findNonFunction({ leave, join });
    if (wrong === undefined) features.replaces = true;
    else
      addMistake('replace', `the adapter has no function "${wrong}", but a replacement needs both "leave" and "join"`);
  }
  const misspellings = findMisspellings(adapter);
  return misspellings.length > 0 ? { ...features, misspellings } : features;
}

const OPTIONAL_EXPORTS = ['close', 'prepare', 'recovered', 'leader', 'actions', 'leave', 'join'] as const;

/** Finds the exports that resemble a missing optional one. They may be the adapter's own helpers, so this proves nothing. */
function findMisspellings(adapter: Adapter): MisspelledExport[] {
  const known: readonly string[] = ['open', 'invoke', ...OPTIONAL_EXPORTS];
  const names = Object.keys(adapter).filter((name) => !known.includes(name));
  const found = OPTIONAL_EXPORTS.filter((intended) => adapter[intended] === undefined).flatMap((intended) => {
    const name = names
      .filter((one) => didYouMean(one, [intended]) ?? didYouMean(intended, [one]))
      .find((one) => canServeAs(intended, Object.getOwnPropertyDescriptor(adapter, one)?.value));
    return name === undefined ? [] : { name, intended };
  });
  // A helper such as `lease` or `joinPath` comes alone, but a replacement needs both functions.
  const replacing = found.filter(({ intended }) => intended === 'leave' || intended === 'join');
  return found.filter((one) => replacing.length === 2 || !replacing.includes(one));
}

function canServeAs(intended: string, value: unknown): boolean {
  const functions = intended === 'actions' ? Object.values(value ?? {}) : [value];
  return functions.length > 0 && functions.every((one) => typeof one === 'function');
}

const NO_ROUTE: AdapterRoute = { asks() {} };

/** The errors that waiting would not change. */
const ANSWER_CODES = [ERROR_CODES.notSupported, ERROR_CODES.malformedRequest, ERROR_CODES.keyDoesNotExist].map(
  ({ code }) => code,
);

interface Probe {
  outcome: 'answered' | 'refused' | 'silent' | 'failed';
  error?: string;
}

/** One answer suffices, because a follower, or a member of another shard, may reject or ignore the read. */
function summarizeProbes(probes: readonly Probe[]): AdapterReply {
  const find = (wanted: Probe['outcome']) => probes.find(({ outcome }) => outcome === wanted);
  const { error } = find('refused') ?? find('answered') ?? find('failed') ?? probes[0]!;
  return error === undefined ? {} : { error, isReachable: (find('answered') ?? find('failed')) !== undefined };
}
