import { dirname, resolve } from 'node:path';
import { messageContractOf } from '../../../checkers/evidence/events/message-contract.js';
import { harnessOf } from '../../history/event.js';
import { rolesOf } from '../../history/groups.js';
import { traitsOf } from '../../history/traits.js';
import { STDIO_INIT_MSG_ID } from '../../hosts/node-api/transport.js';
import { hasUnplannedSteps } from '../../scenario/section.js';
import { createMsgIdCounter } from '../../system/clients/session.js';
import { createFailureDetector, formatSilentSince } from '../failure-detector.js';
import { createFloodLimit, type FloodLimit } from '../flood/flood-limit.js';
import { listProcessClients, stdioNodesOf } from '../header.js';
import { createNodeSetup, setupRequestsOf } from '../node-setup.js';
import { withRelativePaths } from '../project-paths.js';
import { createRelay } from '../relay/relay.js';
import { createSupervisor } from '../supervisor.js';
import { createClientProcesses } from './client-processes.js';
import { createRunClients } from './clients.js';
import { applyFaultAction, deliverMessage, type RunComponents } from './dispatch.js';
import type { Supervise } from './participants.js';
import { isPhaseBefore } from './phase.js';
import type { RunContext } from './run-context.js';

/** The notifications from a run's components that can end a phase. */
export interface RunComponentEvents {
  onAllReady(): void;
  onAllExited(): void;
  /** A node or client process has stopped responding. `why` completes a sentence whose subject is that participant. */
  onSilent(participant: string, why: string): void;
}

/** Creates the components of a run and connects them to each other. It starts no node. */
export function createRunComponents(run: RunContext, supervise: Supervise, events: RunComponentEvents): RunComponents {
  const { scenario, header, host, record } = run;
  const { seed, limits } = scenario;
  const { now, schedule } = host;
  const processClients = listProcessClients(scenario);
  const traits = traitsOf(run.system.spec);
  const harness = harnessOf(header);
  const stdioNodes = stdioNodesOf(scenario);
  const nextHarnessMsgId = createMsgIdCounter(
    stdioNodes.size > 0 || traits.defaultTransport === 'stdio' ? STDIO_INIT_MSG_ID + 1 : 1,
  );

  const participants = supervise(run, () => components);
  const floodLimit = createRunFloodLimit(run, () => components);
  const relay = createRelay({
    observer: floodLimit,
    seed,
    traits,
    nodes: header.nodes,
    clients: header.clients,
    processClients,
    network: scenario.network,
    faults: scenario.faults,
    surface: participants.faults,
    awaitsStart: scenario.given !== undefined || scenario.workload?.awaitService === true,
    mayAddFaults: hasUnplannedSteps(scenario),
    background: run.system.spec.background,
    ...(!traits.allowsUndeclaredNames && { knownTypes: new Set(messageContractOf(run.system.spec).messages.keys()) }),
    roles: rolesOf(header),
    now,
    schedule,
    record,
    deliver: (to, incarnation, delivery, payload, from) =>
      deliverMessage(run, components, to, incarnation, delivery, payload, from),
    applyFault: (action, immediately, permanent) => applyFaultAction(components, action, immediately, permanent),
    requestingIncarnation: (client, inReplyTo) =>
      components.clients.sessions.get(client)?.requestingIncarnation(inReplyTo),
  });
  const clientProcesses = createClientProcesses(run, processClients, {
    relay,
    supervisor: () => components.supervisor,
    onSilent: (client, since) =>
      events.onSilent(client, `has no outstanding request but has sent nothing since t=${(since / 1e9).toFixed(3)} s`),
  });
  const setup = createNodeSetup({
    harness,
    nextMsgId: nextHarnessMsgId,
    requestsFor: (id) => (nodes.has(id) ? setupRequestsOf(run.system, id, scenario.config, header.nodes) : []),
    publish: relay.publish,
    onRejected: (node, incarnation, why) => supervisor.failStart(node, incarnation, why),
  });
  const supervisor = createSupervisor({
    harness,
    omitsConfig: !traits.sendsConfigInInit,
    stdioNodes,
    awaitedRequest: (node, incarnation) => setup.awaitedRequest(node, incarnation) ?? 'init',
    nodes: header.nodes,
    clients: clientProcesses,
    config: scenario.config,
    seed,
    startTimeout: limits.start,
    shortenPaths: (text) => withRelativePaths(text, resolve(dirname(scenario.definition.file ?? '.'))),
    host,
    relay,
    record,
    onAllReady: events.onAllReady,
    onStartFailure(node, why) {
      if (run.phase() === 'starting' && supervisor.incarnationOf(node) <= 1) return run.abort(`${node} ${why}`);
      // After a failed restart, the remaining nodes still have final balances to check.
      components.detector?.died(node);
      events.onSilent(node, why);
      // A fault has interrupted its first start, so the workload would never begin.
      if (run.phase() === 'starting')
        schedule(now(), () => isPhaseBefore(run.phase(), 'stopping') && run.advanceTo('stopping'));
    },
    onLaunchFailure: run.abort,
    onAllExited: events.onAllExited,
  });
  const detector =
    host.kind === 'sim'
      ? undefined
      : createFailureDetector({
          now,
          schedule: run.scheduleTimeout,
          timeout: limits.timeout,
          gracePeriod: Math.max(limits.start, limits.timeout),
          ping: supervisor.ping,
          canPing: (node) => !stdioNodes.has(node),
          isUndisturbed: (node) => isNodeUndisturbed(components, node),
          isAlive: supervisor.isAlive,
          hasNodeLeft: supervisor.hasNodeLeft,
          latestDue: relay.latestDue,
          onSilent: (node, since) => events.onSilent(node, formatSilentSince(since)),
        });
  const clients = createRunClients(run, {
    holdsRequests: participants.holdsRequests,
    onCompletion: participants.onCompletion,
    relay,
    processes: clientProcesses,
    nextHarnessMsgId,
    isSilent: (node) => detector?.isSilent(node) === true,
  });
  const nodes = new Set(header.nodes);
  const components: RunComponents = {
    nodes,
    relay,
    supervisor,
    participants,
    setup,
    floodLimit,
    clients,
    clientProcesses,
    detector,
  };
  return components;
}

function createRunFloodLimit(run: RunContext, components: () => RunComponents): FloodLimit {
  const { scenario, header, host, record } = run;
  const isDown = (node: string) =>
    components().supervisor.isUnavailable(node) || !components().supervisor.isAlive(node);
  return createFloodLimit({
    nodes: header.nodes,
    services: traitsOf(header.spec).services,
    accountCount: Object.keys(header.accounts).length,
    factor: scenario.limits.traffic ?? 1,
    now: host.now,
    isDisturbed: () => !components().relay.isUndisturbed() || header.nodes.some(isDown),
    delay: () => Math.max(0, components().relay.latestDue() - host.now()),
    countInFlight: () => components().relay.allInFlight(),
    countUnread: (node) => host.countUnread?.(node, components().supervisor.incarnationOf(node)) ?? 0,
    isCallerDriven: scenario.callerDriven !== undefined,
    cutOff(node, incarnation, why) {
      record({ v: 'run', k: 'misbehaved', node, life: incarnation, why });
      components().supervisor.cutOff(node, incarnation);
    },
    onFlood: run.abortOnFlood,
  });
}

/** Returns true if no fault, on this node or elsewhere, could currently keep the node from replying. */
export function isNodeUndisturbed({ supervisor, relay }: RunComponents, node: string): boolean {
  return !supervisor.isUnavailable(node) && relay.isUndisturbed();
}

/** Returns whether the node's process is running but has not replied to the failure detector's ping. */
export function isNodeUnresponsive({ detector, supervisor }: RunComponents, node: string): boolean {
  return detector?.isSuspected(node) === true && supervisor.isAlive(node);
}

/** Returns whether a client is still working, a node is starting, or the failure detector is still deciding about a node. */
export function isAnyParticipantBusy(components: RunComponents): boolean {
  const { clients, supervisor, detector, nodes } = components;
  const isUndecided = (node: string) => isNodeUnresponsive(components, node) && detector?.isSilent(node) !== true;
  return clients.isBusy() || !supervisor.ready() || [...nodes].some(isUndecided);
}
