import type { NodeAction } from '../../faults/fault.js';
import { HARNESS, type NewEvent } from '../../history/event.js';
import { holdersOf, rolesOf } from '../../history/groups.js';
import type { Header } from '../../history/header.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import type { Recorder } from '../../history/recorder.js';
import type { Host, HostListener } from '../../hosts/host.js';
import { scanPayload } from '../../network/payload.js';
import { createRelay, type Relay } from '../../network/relay.js';
import { decodeMessage, type Envelope, payloadBytes, payloadSize } from '../../node-api/envelope.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { System } from '../../systems/system.js';
import { createFailureDetector, type FailureDetector, formatSilentSince } from '../failure-detector.js';
import { createPublishQuota } from '../publish-quota.js';
import { createSupervisor, type Supervisor } from '../supervisor.js';
import type { ClientProcess } from '../workload/client-process.js';
import { runClosedLoop } from '../workload/closed-loop.js';
import { accountsInArguments } from '../workload/operation.js';
import { type ClientSession, createSession } from '../workload/session.js';
import { runSteps } from '../workload/steps.js';
import { createClientProcesses, handleClientPublication } from './client-processes.js';
import { runFinalReads, type UnresolvedTransaction } from './final-reads.js';
import { countPlannedOperations, formatRunProgress, type RunPhase, type RunProgress } from './progress.js';
import { awaitSettled } from './settle.js';

/** One run from the first `start` to the seal, on any host. */
export interface Runner {
  /** To be given to the host. */
  listener: HostListener;
  start(host: Host): void;
  /** Ends the run where it stands; the history is sealed as unsettled. */
  abort(problem: string): void;
  finished(): boolean;
  /** How far it is, and what it waits for. */
  progress(): string;
  /** Hands over to the sink what is recorded: so much survives if this process is killed. */
  flush(): void;
  /** Why no verdict can come of the run: the harness, the broker, or a node that never answered `init`. */
  broken(): string | undefined;
  /** What the machine said when the history could not be written any more; the run ended there. */
  writeError(): Error | undefined;
  /** Nodes that have gone silent, in a sentence: the run ended early because of them. */
  silent(): string | undefined;
  /** Rows recorded when each of the scenario's steps was over. */
  stepRows: readonly number[];
}

export interface RunnerOptions {
  scenario: Scenario;
  system: System;
  header: Header;
  /** Makes what writes the history down; `fail` is to be told, and nothing thrown, where that cannot go on. */
  recorder(now: () => number, fail: (error: Error) => void): Recorder;
  /** Called once, when the history is sealed and every node is gone. */
  onFinish?(): void;
}

/** How long nodes are waited for in the end, in ns: longer than a host takes to insist. */
const LONGEST_STOP = 10e9;

/** The order of a run: start, drive, disturb, heal, settle, final reads, stop, seal. */
export function createRunner({ scenario, system, header, recorder: createRecorder, onFinish }: RunnerOptions): Runner {
  const { limits } = scenario;
  const isNode = new Set(header.nodes);
  const groups = holdersOf(header);
  const sessions = new Map<string, ClientSession>();
  /** Clients that are somebody's own programs. */
  let processes: ReadonlyMap<string, ClientProcess> = new Map();
  const unresolved: UnresolvedTransaction[] = [];
  const stepRows: number[] = [];
  let host: Host;
  let relay: Relay;
  let lives: Supervisor;
  let recorder: Recorder;
  let harness: ClientSession;
  /** Absent in virtual time, where waiting costs nothing. */
  let silence: FailureDetector | undefined;
  let phase: RunPhase = 'starting';
  let open = 0;
  let ended = 0;
  /** The node that is asked for its last balances. */
  let lastAsked = '';
  let working = false;
  let settling = false;
  let ending = false;
  let sealed = false;
  let settled = false;
  let brokenBy: string | undefined;
  let unwritten: Error | undefined;
  let silentClient: string | undefined;

  const allowance = createPublishQuota((node, incarnation, why) => {
    record({ v: 'run', k: 'misbehaved', node, life: incarnation, why });
    lives.cutOff(node, incarnation);
  }, abandon);

  const record = (event: NewEvent): number => (sealed ? -1 : recorder.record(event));

  function begin(on: Host): void {
    host = on;
    recorder = createRecorder(host.now, (error) => {
      unwritten = error;
      host.schedule(host.now(), () => abandon(error.message));
    });
    recorder.flush();
    const programs = scenario.client === undefined ? [] : header.clients;
    relay = createRelay({
      seed: scenario.seed,
      nodes: header.nodes,
      clients: header.clients,
      processClients: programs,
      network: scenario.network,
      faults: scenario.faults,
      background: system.spec.background,
      now: host.now,
      schedule: host.schedule,
      record,
      deliver,
      applyFault: act,
      requestingIncarnation: (client, inReplyTo) => sessions.get(client)?.requestingIncarnation(inReplyTo),
      roles: rolesOf(header),
    });
    processes = createClientProcesses(programs, {
      ...clock(),
      record,
      holders,
      relay,
      lives: () => lives,
      timeout: limits.timeout,
      silent(client, since) {
        const why = `has no outstanding request but has sent nothing since t=${(since / 1e9).toFixed(3)} s`;
        silentClient ??= `${client} ${why}`;
        endEarly(client, why);
      },
    });
    lives = createSupervisor({
      nodes: header.nodes,
      clients: processes,
      config: scenario.config,
      seed: scenario.seed,
      startTimeout: limits.start,
      host,
      relay,
      record,
      onAllReady() {
        if (!working) work();
      },
      onStartFailure: abandon,
      onAllExited: () => seal(),
    });
    if (host.kind === 'nats') {
      silence = createFailureDetector({
        ...clock(),
        timeout: limits.timeout,
        gracePeriod: Math.max(limits.start, limits.timeout),
        ping: lives.ping,
        isUndisturbed: isFree,
        isAlive: lives.isAlive,
        onSilent: (node, since) => endEarly(node, formatSilentSince(since)),
      });
    }
    for (const client of header.clients) sessions.set(client, sessionOf(client));
    harness = sessionOf(HARNESS);
    lives.startAll();
  }

  function playedHere(client: string): ClientSession {
    relay.started(client, 1);
    return createSession(client, limits.timeout, {
      now: host.now,
      schedule: host.schedule,
      record,
      // The program of an earlier life may still be at work when the run is given up.
      send: (from, incarnation, to, payload) => ending || relay.publish(from, incarnation, to, payload, {}),
      started: relay.started,
      stopped: relay.stopped,
      holders,
    });
  }

  function sessionOf(client: string): ClientSession {
    const session = processes.get(client) ?? playedHere(client);
    return {
      ...session,
      perform(request, done) {
        if (ending || (settling && client !== HARNESS)) return;
        open++;
        if (client === HARNESS) lastAsked = request.at;
        const patience = silence?.isSilent(request.at) === true ? { timeout: limits.quiet } : {};
        session.perform({ ...request, ...patience }, (completion) => {
          open--;
          if (client !== HARNESS) ended++;
          if (completion?.kind === 'info' && completion.tx !== undefined) {
            const accounts = accountsInArguments(request.operation, request.arguments);
            const nodes = accounts.length === 0 ? header.nodes : [...new Set(accounts.flatMap(holders))];
            unresolved.push({ tx: completion.tx, nodes });
          }
          done(completion);
        });
      },
    };
  }

  /** What a fault does to a node or to a client. */
  function act(action: NodeAction, exactly: boolean, forGood: boolean): void {
    const client = 'node' in action ? sessions.get(action.node) : undefined;
    if (client === undefined) lives.applyFault(action, exactly);
    else if (action.do === 'kill') client.crash(forGood);
    else client.restart();
  }

  function deliver(
    to: string,
    incarnation: number,
    delivery: number,
    payload: Uint8Array | Envelope,
    from: string,
  ): void {
    if (isNode.has(to)) {
      if (from !== to) allowance.delivered(to, incarnation);
      if (working && !isNode.has(from)) silence?.requestDelivered(to);
      return host.deliver(to, incarnation, delivery, payload);
    }
    if (processes.has(to)) {
      processes.get(to)!.replyDelivered(scanPayload(payloadBytes(payload), 'message').inReplyTo);
      return host.deliver(to, incarnation, delivery, payload);
    }
    const message = decodeMessage(payload);
    if (to !== HARNESS) sessions.get(to)?.receive(message);
    else if (message.body.type === 'init_ok') lives.initialized(message.src);
    else harness.receive(message);
  }

  function work(): void {
    working = true;
    phase = 'working';
    relay.startFaults();
    if (scenario.workload !== undefined) {
      const { nodes, accounts, seed } = header;
      const world = {
        seed,
        nodes,
        accounts: Object.keys(accounts),
        holders,
        operations: system.operations,
        ...clock(),
      };
      runClosedLoop(scenario.workload, sessions, world, settle);
      return;
    }
    const ports = {
      sessions,
      operations: system.operations,
      wait: (ns: number, then: () => void) => void host.schedule(host.now() + ns, then),
      untilSettled: (then: () => void) => awaitSettled(host, relay, limits, isBusy, then),
      toggleFault: relay.step,
      onStepDone: () => void stepRows.push(recorder.count),
    };
    runSteps(scenario.steps ?? [], ports, settle);
  }

  /** What clients would still do at a node that has gone silent, they would do in vain. */
  function endEarly(who: string, why: string): void {
    if (ending) return;
    record({ v: 'run', k: 'silent', node: who, life: lives.incarnationOf(who), why });
    settle();
  }

  function settle(): void {
    if (ending || settling) return;
    settling = true;
    phase = 'settling';
    relay.heal();
    record({ v: 'run', k: 'healed' });
    awaitSettled(host, relay, limits, isBusy, (inTime) => {
      if (ending) return;
      // Nobody knows whether a system is at rest while one of its nodes says nothing.
      settled = inTime && !header.nodes.some(isMute);
      if (settled || !inTime) record({ v: 'run', k: settled ? 'settled' : 'unsettled' });
      if (!inTime) return stop();
      phase = 'final reads';
      const isInDoubt = (node: string) => silence?.isSuspected(node) === true;
      runFinalReads(harness, header, unresolved.splice(0), { isSuspected: isInDoubt, isUndisturbed: isFree }, stop);
    });
  }

  function stop(): void {
    if (ending) return;
    ending = true;
    phase = 'stopping';
    record({ v: 'run', k: 'done' });
    lives.stopAll();
    seal();
    // A host that cannot say whether its nodes are gone (its broker is dead, say) keeps no history open.
    host.schedule(host.now() + LONGEST_STOP, () => seal(true));
  }

  /** The history ends when every node is gone. */
  function seal(anyway = false): void {
    if (sealed || !ending || !(lives.allExited() || anyway)) return;
    recorder.seal({ settled });
    sealed = true;
    onFinish?.();
  }

  function abandon(problem: string): void {
    if (ending) return;
    brokenBy = problem;
    record({ v: 'run', k: 'unsettled', why: problem });
    stop();
  }

  function standing(): RunProgress {
    const awaits = {
      starting: lives.isUnavailable,
      working: (node: string) => isMute(node) || lives.isUnavailable(node),
      settling: (node: string) => isMute(node) || (lives.isAlive(node) && lives.isUnavailable(node)),
      'final reads': (node: string) => node === lastAsked,
      stopping: lives.isAlive,
    }[phase];
    const planned = countPlannedOperations(scenario);
    return {
      phase,
      completed: ended,
      open,
      planned,
      awaited: [...header.nodes, ...processes.keys()].filter(awaits),
      inFlight: relay.inFlight(),
    };
  }

  const isFree = (node: string) => !lives.isUnavailable(node) && relay.isUndisturbed();
  const isMute = (node: string) => silence?.isSuspected(node) === true && lives.isAlive(node);
  const mayStillSpeak = (node: string) => isMute(node) && silence?.isSilent(node) !== true;
  const isBusy = () =>
    open > 0 ||
    !lives.ready() ||
    [...sessions.values()].some((client) => client.isBusy()) ||
    header.nodes.some(mayStillSpeak);
  /** An account that nobody holds may be asked for anywhere. */
  const holders = (account: string) => groups.nodes[groups.ofAccount(account)] ?? header.nodes;
  const clock = () => ({ now: host.now, schedule: host.schedule });

  const listener: HostListener = {
    started: (id, incarnation) => lives.started(id, incarnation),
    published(from, incarnation, to, payload, order) {
      silence?.heardFrom(from);
      if (!allowance.admitPublication(from, incarnation, payloadSize(payload))) return;
      const client = processes.get(from);
      if (client === undefined) relay.publish(from, incarnation, to, payload, order);
      else
        handleClientPublication(
          from,
          client,
          { life: incarnation, to, payload, order },
          { relay, lives: () => lives, record },
        );
    },
    reported(node, incarnation, payload, order) {
      if (processes.has(node))
        return listener.misbehaved!(node, incarnation, 'reported a local event, which only nodes may do');
      silence?.heardFrom(node);
      if (allowance.admitPublication(node, incarnation, payloadSize(payload)))
        relay.report(node, incarnation, payload, order);
    },
    exited(id, incarnation, status) {
      const hasDied = lives.exited(id, incarnation, status);
      if (hasDied && working && isNode.has(id)) silence?.died(id);
    },
    misbehaved(node, incarnation, why) {
      if (allowance.admitBrokerError(node, incarnation))
        record({ v: 'run', k: 'misbehaved', node, life: incarnation, why });
    },
    disk: (node, incarnation, k, fields) =>
      void record({ v: 'disk', k, node, life: incarnation, body: createLazyJson(fields) }),
    broken: abandon,
  };

  return {
    listener,
    start: begin,
    abort: abandon,
    finished: () => sealed,
    progress: () => formatRunProgress(standing()),
    flush() {
      if (!sealed) recorder.flush();
    },
    broken: () => brokenBy,
    writeError: () => unwritten,
    silent: () => silence?.describe() ?? silentClient,
    stepRows,
  };
}
