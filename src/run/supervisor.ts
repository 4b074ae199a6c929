import { summarizeExit } from '../../checkers/protocol/exit-summary.js';
import type { NodeAction } from '../faults/fault.js';
import { type EventLine, HARNESS } from '../history/event.js';
import { createLazyJson } from '../history/json/lazy-json.js';
import type { ExitStatus, Host } from '../hosts/host.js';
import type { Relay } from '../network/relay.js';
import type { InitFields } from '../node-api/program.js';
import type { ClientProcess } from './workload/client-process.js';

/**
 * The nodes of a run over their lives: started, initialized, killed, paused, started again, stopped. Clients that are processes
 * have such lives as well.
 */
export interface Supervisor {
  startAll(): void;
  /**
   * Does what a fault asks for, `exactly` at this point of what the node is doing or somewhere about now; what makes no
   * sense now (killing the dead) is passed over.
   */
  applyFault(action: NodeAction, immediately: boolean): void;
  /** A host's news. */
  started(node: string, incarnation: number): void;
  /** Answers whether it ended by itself, although nobody had asked it to. */
  exited(node: string, incarnation: number, status: ExitStatus): boolean;
  /** A node has answered `init`. */
  initialized(node: string): void;
  /** Whether every node can be spoken to. */
  ready(): boolean;
  /** Whether a fault keeps it down or still, or it is on its way up. One that ended by itself is not held. */
  isUnavailable(node: string): boolean;
  isAlive(node: string): boolean;
  /** The number of its latest life. */
  incarnationOf(node: string): number;
  /** Sends it `init` once more, which every node answers. */
  ping(node: string): void;
  /** Ends a life, which is no crash, and begins the next one. */
  replace(client: string): void;
  /** Ends a life that has gone too far. */
  cutOff(node: string, incarnation: number): void;
  stopAll(): void;
  /** Whether no process is left. */
  allExited(): boolean;
}

export interface SupervisorPorts {
  nodes: readonly string[];
  /** Clients that are processes, and what they are told of theirs. */
  clients: ReadonlyMap<string, Pick<ClientProcess, 'up' | 'down'>>;
  config: Record<string, unknown>;
  seed: number;
  /** ns: a node that has not answered `init` by then has not started. */
  startTimeout: number;
  host: Host;
  relay: Relay;
  record(event: EventLine): void;
  /** Called each time the last node that was awaited has answered. */
  onAllReady(): void;
  /** A node never got ready. */
  onStartFailure(why: string): void;
  /** No process is left. */
  onAllExited(): void;
}

const INIT_RETRY_INTERVAL = 100e6;
/**
 * So many numbers each life of a client has for its messages: a node's answer does not say which life had asked. Its `init` has
 * the number that they begin after.
 */
const MSG_IDS_PER_INCARNATION = 1e9;
/** How long a node may take to end when it has lost its connection. */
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
  let stopping = false;

  function start(id: string): void {
    const node = nodes.get(id)!;
    const fresh = { alive: true, ready: false, killed: false, replaced: false, restart: false };
    Object.assign(node, { incarnation: node.incarnation + 1, ...fresh });
    const { incarnation } = node;
    record({ v: 'run', k: 'start', node: id, life: incarnation });
    host.start(id, incarnation);
    host.schedule(host.now() + ports.startTimeout, () => {
      if (stopping || node.incarnation !== incarnation || node.ready || !node.alive || node.killed) return;
      ports.onStartFailure(`${id} did not answer init within ${ports.startTimeout / 1e9} s`);
    });
  }

  /** Sends `init`, again and again until it is answered. */
  function initialize(id: string, incarnation: number): void {
    const node = nodes.get(id)!;
    if (node.ready || !node.alive || isLeaving(node) || node.incarnation !== incarnation || stopping) return;
    sendInit(id, incarnation);
    host.schedule(host.now() + INIT_RETRY_INTERVAL, () => initialize(id, incarnation));
  }

  function sendInit(id: string, incarnation: number): void {
    const init: InitFields = {
      node_id: id,
      node_ids: [...ports.nodes],
      config: ports.config,
      // Each life has dice of its own.
      seed: ports.seed + (incarnation - 1) * 2 ** 32,
    };
    const body = createLazyJson({
      type: 'init',
      msg_id: ports.clients.has(id) ? (incarnation - 1) * MSG_IDS_PER_INCARNATION : 0,
      ...init,
    });
    relay.publish(HARNESS, 1, id, { src: HARNESS, dest: id, body }, {});
  }

  /** Whoever loses its connection has ended this life, and is started again. */
  function disconnectAll(): void {
    for (const [id, node] of nodes) {
      if (!node.alive || node.killed) continue;
      const { incarnation, ready, pauses } = node;
      Object.assign(node, { killed: true, ready: false, restart: true });
      // One on its way up may have had no connection to lose, and one that stands still does not notice.
      if (!ready || pauses > 0) host.end(id, incarnation, 'kill');
      else host.schedule(host.now() + DISCONNECT_GRACE, () => killIfStillAlive(id, incarnation));
    }
    host.disconnectAll?.();
  }

  function killIfStillAlive(id: string, incarnation: number): void {
    const node = nodes.get(id)!;
    if (!node.alive || node.incarnation !== incarnation) return;
    record({ v: 'run', k: 'misbehaved', node: id, life: incarnation, why: 'it lived on without its connection' });
    host.end(id, incarnation, 'kill');
  }

  const all = (condition: (node: NodeState) => boolean): boolean => [...nodes.values()].every(condition);
  /** Whoever is dead is not waited for: it may have answered `init`, and died before the others did. */
  const isReady = () => all((node) => node.ready || !node.alive);

  return {
    startAll() {
      for (const id of nodes.keys()) start(id);
    },
    applyFault(action, immediately) {
      if (stopping) return;
      if (action.do === 'cut') return disconnectAll();
      if (action.do === 'clock') return host.setClock?.(action.node, action.skew);
      if (action.do === 'disk') return host.setDisk?.(action.node, action.faults);
      const { do: what, node: id } = action;
      const node = nodes.get(id)!;
      // Of several faults that keep a node down or still, the last one to end lets it go.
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
          host.end(id, node.incarnation, immediately ? 'kill' : 'kill soon');
        } else host.pause(id, node.incarnation, what === 'pause');
      }
    },
    started(id, incarnation) {
      relay.started(id, incarnation);
      initialize(id, incarnation);
    },
    exited(id, incarnation, status) {
      const node = nodes.get(id)!;
      const neverReady = !node.ready && !isLeaving(node);
      Object.assign(node, { alive: false, ready: false });
      relay.stopped(id);
      const how = status.neverStarted ? 'it never began' : (status.signal ?? `code ${status.code}`);
      const why = status.stderrTail === undefined ? how : `${how}: ${status.stderrTail}`;
      const k = node.killed ? 'crash' : status.planned || status.neverStarted || stopping ? 'stop' : 'exit';
      record({ v: 'run', k, node: id, life: incarnation, why });
      if (status.neverStarted && !stopping)
        ports.onStartFailure(`${id} could not be started: ${status.stderrTail ?? how}`);
      else if (k === 'exit' && neverReady)
        ports.onStartFailure(`${id} exited before it answered init (${summarizeExit(why)})`);
      else if (k === 'stop' && neverReady && !stopping)
        ports.onStartFailure(`${id} was cut off before it answered init`);
      if (!stopping) ports.clients.get(id)?.down(k === 'exit' || (k === 'stop' && !node.replaced));
      if (node.restart && node.crashes === 0 && !stopping) start(id);
      if (all((each) => !each.alive)) ports.onAllExited();
      return k === 'exit';
    },
    initialized(id) {
      const node = nodes.get(id);
      if (node === undefined || node.ready || !node.alive || isLeaving(node)) return;
      node.ready = true;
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
    incarnationOf: (id) => nodes.get(id)!.incarnation,
    ping(id) {
      const { alive, incarnation } = nodes.get(id)!;
      if (alive && !stopping) sendInit(id, incarnation);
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
  /** 0: it has not lived yet. */
  incarnation: number;
  alive: boolean;
  ready: boolean;
  /** A fault ends or has ended this life. */
  killed: boolean;
  /** It is to make way for the next one. */
  replaced: boolean;
  /** To be started again as soon as it is dead. */
  restart: boolean;
  /** Faults that keep it down, and faults that keep it still. */
  crashes: number;
  pauses: number;
}
