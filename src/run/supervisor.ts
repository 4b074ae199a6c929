import { summarizeExit } from '../../checkers/more/protocol/exit-summary.js';
import type { EventLine } from '../history/event.js';
import type { ExitStatus } from '../hosts/host.js';
import type { NodeAction } from '../system/faults/fault.js';
import type { ClientProcess } from './clients/client-process.js';
import { createInitHandshake, type InitSettings } from './init-handshake.js';

/**
 * Manages the lifecycle of the nodes and client processes of a run: it starts, initializes, kills, pauses, restarts and
 * stops them.
 */
export interface Supervisor {
  startAll(): void;
  /**
   * Applies a fault's action, ignoring one that has no effect, such as killing a dead node. `immediately` means at exactly
   * this point in the node's execution, rather than shortly after.
   */
  applyFault(action: NodeAction, immediately: boolean): void;
  /** Handles the host's notification that an incarnation has started. */
  started(node: string, incarnation: number): void;
  /** Handles the host's notification of an exit. Returns true if the exit was unexpected. */
  exited(node: string, incarnation: number, status: ExitStatus): boolean;
  /** Handles a node's reply to `init`. `features` is the field of that name, which may have any type. */
  initialized(node: string, features?: unknown): void;
  /** Gives up on an incarnation that cannot become ready. `why` completes a sentence whose subject is the node. */
  failStart(node: string, incarnation: number, why: string): void;
  /** Returns whether a node or client process listed an optional feature when it last started. */
  supports(node: string, feature: string): boolean;
  /** Returns whether every running node has replied to `init`. */
  ready(): boolean;
  /** Returns whether the node is starting, or is killed or paused by a fault. False after an unexpected exit. */
  isUnavailable(node: string): boolean;
  isAlive(node: string): boolean;
  /** Returns whether any node is alive, or will restart when a fault ends. */
  hasNodeLeft(): boolean;
  /** Returns the number of the node's latest incarnation. */
  incarnationOf(node: string): number;
  /** Resends `init`, which a node on NATS must always reply to. */
  ping(node: string): void;
  /** Replaces a client process with a new incarnation. This is not recorded as a crash. */
  replace(client: string): void;
  /** Kills an incarnation that has exceeded its limits on publishing. */
  cutOff(node: string, incarnation: number): void;
  stopAll(): void;
  allExited(): boolean;
}

export interface SupervisorPorts extends InitSettings {
  /** The client processes, which are notified when their incarnations become ready and end. */
  clients: ReadonlyMap<string, Pick<ClientProcess, 'up' | 'down'>>;
  /** Removes the project's location from what a node has printed. */
  shortenPaths(text: string): string;
  record(event: EventLine): void;
  /** Called whenever the last starting node becomes ready, including after restarts. */
  onAllReady(): void;
  /** Called if a node fails to become ready. `why` completes a sentence whose subject is the node. */
  onStartFailure(node: string, why: string): void;
  /** Called if a node does not start, and may not be to blame: the host cannot launch it, or it is late in real time. */
  onLaunchFailure(why: string): void;
  /** Called whenever the last running process exits. */
  onAllExited(): void;
}

/** How long a node may take to exit after losing its connection, in ns. */
const DISCONNECT_GRACE = 2e9;

export function createSupervisor(ports: SupervisorPorts): Supervisor {
  const { host, relay, record } = ports;
  const nodes = new Map<string, NodeState>(
    [...ports.nodes, ...ports.clients.keys()].map((id) => [
      id,
      {
        incarnation: 0,
        alive: false,
        ready: false,
        killed: false,
        replaced: false,
        restart: false,
        crashes: 0,
        pauses: 0,
      },
    ]),
  );
  const featuresByNode = new Map<string, unknown[]>();
  let stopping = false;
  const handshake = createInitHandshake(ports, {
    isStarting(id, incarnation) {
      const node = nodes.get(id)!;
      return !stopping && node.incarnation === incarnation && node.alive && !node.ready && !isLeaving(node);
    },
    isPaused: (id) => nodes.get(id)!.pauses > 0,
    onTimeout(id, incarnation, request) {
      const why = `did not reply to ${request} within ${ports.startTimeout / 1e9} s`;
      const explained = request === 'init' ? withExplanation(id, why) : why;
      // It may just be slow, unless it has started before, and now waits for nothing but a message.
      if (incarnation > 1 && host.listTimers?.(id).length === 0)
        failStart(id, incarnation, why, ' (limits.start)', explained);
      else ports.onLaunchFailure(`${id} ${explained}. If it needs longer, raise limits.start`);
    },
  });

  function start(id: string): void {
    const node = nodes.get(id)!;
    const fresh = { alive: true, ready: false, killed: false, replaced: false, restart: false };
    Object.assign(node, { incarnation: node.incarnation + 1, ...fresh });
    const { incarnation } = node;
    record({ v: 'run', k: 'start', node: id, life: incarnation });
    host.start(id, incarnation);
    keepPaused(id, incarnation);
    handshake.awaitReply(id, incarnation);
  }

  function keepPaused(id: string, incarnation: number): void {
    const node = nodes.get(id)!;
    if (node.pauses > 0 && !isLeaving(node)) host.pause(id, incarnation, true);
  }

  function failStart(id: string, incarnation: number, why: string, hint = '', explained = why): void {
    const node = nodes.get(id)!;
    if (stopping || node.incarnation !== incarnation || !node.alive || isLeaving(node)) return;
    record({ v: 'run', k: 'misbehaved', node: id, life: incarnation, why: why + hint });
    ports.onStartFailure(id, explained);
    if (stopping) return;
    // The other nodes are still read at the end, and the run cannot settle while it waits for this one.
    node.replaced = true;
    host.end(id, incarnation, 'kill');
  }

  function withExplanation(id: string, why: string): string {
    const explanation = host.explainMissingReply?.(id, nodes.get(id)!.incarnation);
    return explanation === undefined ? why : `${why}. ${explanation}`;
  }

  /** Closes all connections. A node must exit when it loses its connection, and is then restarted. */
  function disconnectAll(): void {
    for (const [id, node] of nodes) {
      if (!node.alive || node.killed) continue;
      const { incarnation, ready, pauses } = node;
      Object.assign(node, { killed: true, ready: false, restart: true });
      // A stdio node has no connection, a starting node may have none yet, and a paused node would not notice the loss.
      if (ports.stdioNodes?.has(id) || !ready || pauses > 0) host.end(id, incarnation, 'kill');
      else host.schedule(host.now() + DISCONNECT_GRACE, () => killIfStillAlive(id, incarnation));
    }
    host.disconnectAll?.();
  }

  function killIfStillAlive(id: string, incarnation: number): void {
    const node = nodes.get(id)!;
    if (!node.alive || node.incarnation !== incarnation) return;
    record({ v: 'run', k: 'misbehaved', node: id, life: incarnation, why: 'did not exit after losing its connection' });
    host.end(id, incarnation, 'kill');
  }

  const all = (condition: (node: NodeState) => boolean): boolean => [...nodes.values()].every(condition);
  /** Dead nodes are not waited for: a node may reply to `init` and die before the others have replied. */
  const isReady = () => all((node) => node.ready || !node.alive);

  return {
    startAll() {
      for (const id of nodes.keys()) start(id);
    },
    applyFault(action, immediately) {
      if (stopping || action.do === 'machine') return;
      if (action.do === 'cut') return disconnectAll();
      if (action.do === 'clock') return host.setClock?.(action.node, action.skew);
      if (action.do === 'disk') return host.setDisk?.(action.node, action.faults);
      const { do: what, node: id } = action;
      const node = nodes.get(id)!;
      // When crashes or pauses overlap, the node recovers only when the last one ends.
      if (what === 'kill') node.crashes++;
      else if (what === 'start') node.crashes--;
      else node.pauses += what === 'pause' ? 1 : -1;
      if (what === 'start') {
        if (node.crashes > 0) return;
        if (!node.alive) start(id);
        else if (node.killed) node.restart = true;
      } else if (what === 'resume' && node.pauses > 0) {
        return;
      } else if (node.alive && !node.killed) {
        if (what === 'kill') {
          node.killed = true;
          node.ready = false;
          host.end(id, node.incarnation, immediately ? 'kill' : 'kill soon', action.losesPower);
        } else host.pause(id, node.incarnation, what === 'pause');
        if (what === 'resume' && !node.ready) handshake.awaitReply(id, node.incarnation);
      }
    },
    started(id, incarnation) {
      // In real time, the process may not have existed when it was first paused.
      keepPaused(id, incarnation);
      relay.started(id, incarnation);
      handshake.begin(id, incarnation);
    },
    exited(id, incarnation, status) {
      const node = nodes.get(id)!;
      if (status.afterDiskError && !isLeaving(node)) Object.assign(node, { killed: true, restart: true });
      const neverReady = !node.ready && !isLeaving(node);
      Object.assign(node, { alive: false, ready: false });
      relay.stopped(id);
      const how = status.neverStarted ? 'failed to start' : (status.signal ?? `code ${status.code}`);
      const why = status.stderrTail === undefined ? how : `${how}: ${status.stderrTail}`;
      // In real time, an exit at the end may be the answer to a signal or a closed connection.
      const isStop = status.planned || status.neverStarted || (stopping && host.kind !== 'sim');
      const k = node.killed ? 'crash' : isStop ? 'stop' : 'exit';
      record({ v: 'run', k, node: id, life: incarnation, why: ports.shortenPaths(why) });
      if (status.neverStarted && !stopping)
        ports.onLaunchFailure(`${id} could not be started: ${status.stderrTail ?? how}`);
      else if (k === 'exit' && neverReady)
        ports.onStartFailure(id, withExplanation(id, `exited before replying to init (${summarizeExit(why)})`));
      else if (k === 'stop' && neverReady && !stopping)
        ports.onStartFailure(id, withExplanation(id, 'was killed by the harness before replying to init'));
      if (!stopping) ports.clients.get(id)?.down(k === 'exit' || (k === 'stop' && !node.replaced));
      if (node.restart && node.crashes === 0 && !stopping) start(id);
      if (all((each) => !each.alive)) ports.onAllExited();
      return k === 'exit';
    },
    failStart,
    supports: (id, feature) => featuresByNode.get(id)?.includes(feature) === true,
    initialized(id, features) {
      const node = nodes.get(id);
      if (node === undefined || node.ready || !node.alive || isLeaving(node)) return;
      node.ready = true;
      featuresByNode.set(id, Array.isArray(features) ? features : []);
      record({ v: 'run', k: 'ready', node: id, life: node.incarnation });
      relay.ready(id);
      ports.clients.get(id)?.up(node.incarnation);
      if (isReady()) ports.onAllReady();
    },
    ready: isReady,
    isUnavailable(id) {
      const { alive, ready, killed, pauses } = nodes.get(id)!;
      return killed || pauses > 0 || (alive && !ready);
    },
    isAlive: (id) => nodes.get(id)!.alive,
    hasNodeLeft: () => ports.nodes.map((id) => nodes.get(id)!).some(({ alive, crashes }) => alive || crashes > 0),
    incarnationOf: (id) => nodes.get(id)!.incarnation,
    ping(id) {
      const { alive, incarnation } = nodes.get(id)!;
      if (alive && !stopping) handshake.sendOnce(id, incarnation);
    },
    replace(id) {
      const node = nodes.get(id)!;
      if (!node.alive || isLeaving(node) || stopping) return;
      Object.assign(node, { ready: false, replaced: true, restart: true });
      host.end(id, node.incarnation, 'kill');
    },
    cutOff(id, incarnation) {
      const node = nodes.get(id)!;
      if (node.alive && node.incarnation === incarnation) host.end(id, incarnation, 'kill');
    },
    stopAll() {
      stopping = true;
      for (const [id, node] of nodes) if (node.alive && !node.killed) host.end(id, node.incarnation, 'stop');
    },
    allExited: () => all((node) => !node.alive),
  };
}

function isLeaving({ killed, replaced }: NodeState): boolean {
  return killed || replaced;
}

interface NodeState {
  /** 0 before the first start. */
  incarnation: number;
  alive: boolean;
  ready: boolean;
  /** Whether a fault has killed, or is killing, this incarnation. */
  killed: boolean;
  /** Whether the harness is ending this incarnation, to replace it or because it never became ready. */
  replaced: boolean;
  /** Whether to restart the node as soon as it has exited. */
  restart: boolean;
  /** The numbers of active crash and pause faults on this node. */
  crashes: number;
  pauses: number;
}
