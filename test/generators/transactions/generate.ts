import { keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import type { SimulatedDatabase } from './databases/database.js';
import { DATABASE_PROFILES, type DatabaseProfile, type DatabaseProfileName } from './databases/profiles.js';
import type { DataModel, GeneratedEvent, GeneratedEventSink } from './log.js';
import { followsOwnWrite, requestedMicroOps, type SimulatedStep, type SimulatedTransaction } from './transaction.js';
import { createVersionChain, type VersionChain } from './version-chain.js';

/** The parameters of a generated log. */
export interface GeneratorPlan {
  profile: DatabaseProfileName;
  model: DataModel;
  seed: number;
  transactions: number;
  clients: number;
  /** The number of keys in use at a time. */
  keys: number;
  /** After this many writes, a key is retired and a new one takes its place. */
  writesPerKey: number;
  /** The maximum number of micro-operations per transaction. */
  operations: number;
  /** The fractions of transactions that abort spontaneously and that time out. */
  failRate: number;
  infoRate: number;
  /** Whether a transaction reads each key before it writes it. */
  readBeforeWrite?: boolean;
}

export const DEFAULT_GENERATOR_PLAN: Omit<GeneratorPlan, 'profile' | 'model' | 'seed'> = {
  transactions: 100,
  clients: 10,
  keys: 6,
  writesPerKey: 24,
  operations: 4,
  failRate: 0.03,
  infoRate: 0.02,
};

/** `running` is the client's current transaction, if any, and `stage` is how far it has progressed. */
interface Client {
  incarnation: number;
  count: number;
  running: SimulatedTransaction | undefined;
  stage: 'invoked' | 'begun' | 'decided';
  hasCommitted: boolean;
}

/**
 * Simulates concurrent clients that each run one transaction at a time, and emits the log. At each turn, a random
 * client advances by one stage: invoke, begin, commit, complete. When all transactions have finished, an extra client
 * reads every key in use. The same plan always gives the same log.
 */
export function generateLogEvents(plan: GeneratorPlan, emit: GeneratedEventSink): void {
  const { model, seed } = plan;
  const profile: DatabaseProfile = DATABASE_PROFILES[plan.profile];
  const randomStream = (purpose: string) => randomSequence(keyedRandom(seed, purpose, plan.profile));
  const scheduleRandom = randomStream('turn');
  const outcomeRandom = randomStream('fate');
  const workloadRandom = randomStream('work');
  const database = profile.create({ model, clients: plan.clients, random: randomStream('database') });
  const chains = Array.from({ length: plan.keys }, (_, at) => createVersionChain(at + 1));
  const clients = Array.from({ length: plan.clients }, createClient);
  /** Transactions that timed out and will commit later. */
  const abandoned: SimulatedTransaction[] = [];
  let keys = plan.keys;
  let invoked = 0;

  function createStep(at: number, isWrite: boolean): SimulatedStep {
    let chain = chains[at]!;
    if (isWrite && chain.lastAssigned >= plan.writesPerKey) chain = chains[at] = createVersionChain(++keys);
    return { chain, isWrite, value: isWrite ? ++chain.lastAssigned : 0, position: -1 };
  }

  function createSteps(): SimulatedStep[] {
    const isReadOnly = workloadRandom() < 0.3;
    const steps: SimulatedStep[] = [];
    for (let left = 1 + Math.floor(workloadRandom() * plan.operations); left > 0; left--) {
      const at = Math.floor(workloadRandom() * plan.keys);
      const isWrite = !isReadOnly && workloadRandom() < 0.6;
      const step = createStep(at, isWrite);
      const isRead = steps.some(({ chain }) => chain === step.chain);
      if (isWrite && plan.readBeforeWrite === true && !isRead) steps.push({ ...step, isWrite: false, value: 0 });
      steps.push(step);
    }
    if (model !== 'append' || profile.skipsReadsAfterWrites !== true) return steps;
    return steps.filter(({ isWrite }, at) => isWrite || !followsOwnWrite(steps, at));
  }

  function emitEvent(at: number, kind: GeneratedEvent['kind'], tx: SimulatedTransaction): void {
    const operations = kind === 'ok' ? tx.results : requestedMicroOps(tx, model);
    emit({ kind, client: at, incarnation: tx.incarnation, number: tx.number, operations });
  }

  function invoke(client: Client, at: number, steps: SimulatedStep[]): void {
    const isReadOnly = steps.every((step) => !step.isWrite);
    const number = ++client.count;
    const fresh = { commit: -1, snapshot: -1, results: [], isCompleted: false };
    client.running = { client: at, incarnation: client.incarnation, number, steps, isReadOnly, ...fresh };
    client.stage = 'invoked';
    emitEvent(at, 'invoke', client.running);
  }

  function advance(client: Client, at: number): void {
    const tx = client.running!;
    if (client.stage === 'invoked') {
      database.begin(tx);
      client.stage = 'begun';
    } else if (client.stage === 'begun') {
      // The final read never aborts or times out.
      const sample = at < plan.clients ? outcomeRandom() : 1;
      if (sample < plan.infoRate) {
        if (sample < plan.infoRate / 3) database.commit(tx);
        else if (sample < (plan.infoRate * 2) / 3) abandoned.push(tx);
        timeOut(client, at);
        return;
      }
      client.hasCommitted = sample < plan.infoRate + plan.failRate ? false : database.commit(tx);
      client.stage = 'decided';
    } else {
      emitEvent(at, client.hasCommitted ? 'ok' : 'fail', tx);
      tx.isCompleted = true;
      client.running = undefined;
    }
  }

  function timeOut(client: Client, at: number): void {
    emitEvent(at, 'info', client.running!);
    client.running!.isCompleted = true;
    client.running = undefined;
    client.incarnation++;
  }

  while (invoked < plan.transactions || clients.some((client) => client.running !== undefined)) {
    const at = Math.floor(scheduleRandom() * clients.length);
    const client = clients[at]!;
    if (client.running !== undefined) advance(client, at);
    else if (invoked < plan.transactions) {
      invoked++;
      invoke(client, at, createSteps());
    }
    if (abandoned.length > 0 && scheduleRandom() < 0.1) commitAbandoned(database, abandoned);
  }
  while (abandoned.length > 0) commitAbandoned(database, abandoned);
  database.settle();
  readAll(chains, (steps) => {
    const last = createClient();
    invoke(last, plan.clients, steps);
    for (let stage = 0; stage < 3; stage++) advance(last, plan.clients);
  });

  function commitAbandoned(database: SimulatedDatabase, abandoned: SimulatedTransaction[]): void {
    database.commit(abandoned.pop()!);
  }
}

function readAll(chains: readonly VersionChain[], read: (steps: SimulatedStep[]) => void): void {
  read(chains.map((chain) => ({ chain, isWrite: false, value: 0, position: -1 })));
}

function createClient(): Client {
  return { incarnation: 1, count: 0, running: undefined, stage: 'invoked', hasCommitted: false };
}
