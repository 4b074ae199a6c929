import { HARNESS } from '../history/event.js';
import { createLazyJson } from '../history/json/lazy-json.js';
import type { Host } from '../hosts/host.js';
import type { InitFields } from '../hosts/node-api/program.js';
import { STDIO_INIT_MSG_ID } from '../hosts/node-api/transport.js';
import type { Relay } from './relay/relay.js';
import { createTimeoutScheduler } from './timeouts.js';

/** Sends `init` to nodes and client processes, and times their replies. */
export interface InitHandshake {
  /** Sends `init`. On NATS, it is resent until the node replies. */
  begin(id: string, incarnation: number): void;
  sendOnce(id: string, incarnation: number): void;
  /** Starts the timeout for the reply, in place of any earlier one. */
  awaitReply(id: string, incarnation: number): void;
}

export interface InitSettings {
  nodes: readonly string[];
  /** The nodes that use stdio. Each of their incarnations gets exactly one `init`. */
  stdioNodes?: ReadonlySet<string>;
  /** The sender of `init`. The default is `harness`. */
  harness?: string;
  /** Whether stdio nodes get `init` without `config` and `seed`, as Maelstrom sends it. */
  omitsConfig?: boolean | undefined;
  config: Record<string, unknown>;
  seed: number;
  /** How long a node may take to reply to `init`, in ns. */
  startTimeout: number;
  host: Host;
  relay: Relay;
  /** Returns the type of the request that a starting incarnation must reply to next. The default is `init`. */
  awaitedRequest?(node: string, incarnation: number): string;
}

interface HandshakePorts {
  /** Returns whether the run still waits for this incarnation to become ready. */
  isStarting(id: string, incarnation: number): boolean;
  isPaused(id: string): boolean;
  /** `request` is the type of the request that has no reply. */
  onTimeout(id: string, incarnation: number, request: string): void;
}

const INIT_RETRY_INTERVAL = 100e6;
/**
 * Each incarnation of a client gets its own range of message IDs, because a node's reply does not name the incarnation
 * that sent the request. The msg_id of `init` is the base of the range.
 */
const MSG_IDS_PER_INCARNATION = 1e9;

export function createInitHandshake(settings: InitSettings, ports: HandshakePorts): InitHandshake {
  const { host, relay, harness = HARNESS } = settings;
  const scheduleTimeout = createTimeoutScheduler(host);
  /** How often each node's timeout has been started. Only the latest one counts. */
  const timeoutCounts = new Map<string, number>();
  const isStdio = (id: string) => settings.stdioNodes?.has(id) === true;

  function begin(id: string, incarnation: number): void {
    if (!ports.isStarting(id, incarnation)) return;
    sendOnce(id, incarnation);
    if (!isStdio(id)) host.schedule(host.now() + INIT_RETRY_INTERVAL, () => begin(id, incarnation));
  }

  function sendOnce(id: string, incarnation: number): void {
    const ids = { node_id: id, node_ids: [...settings.nodes] };
    const init: InitFields = {
      ...ids,
      config: settings.config,
      // Each incarnation gets different random numbers.
      seed: settings.seed + (incarnation - 1) * 2 ** 32,
    };
    const nodeMsgId = isStdio(id) ? STDIO_INIT_MSG_ID : 0;
    const body = createLazyJson({
      type: 'init',
      msg_id: settings.nodes.includes(id) ? nodeMsgId : (incarnation - 1) * MSG_IDS_PER_INCARNATION,
      ...(settings.omitsConfig && isStdio(id) ? ids : init),
    });
    relay.publish(harness, 1, id, { src: harness, dest: id, body }, {});
  }

  function awaitReply(id: string, incarnation: number): void {
    const count = (timeoutCounts.get(id) ?? 0) + 1;
    timeoutCounts.set(id, count);
    scheduleTimeout(host.now() + settings.startTimeout, () => {
      if (timeoutCounts.get(id) !== count || !ports.isStarting(id, incarnation)) return;
      if (ports.isPaused(id)) awaitReply(id, incarnation);
      else ports.onTimeout(id, incarnation, settings.awaitedRequest?.(id, incarnation) ?? 'init');
    });
  }

  return { begin, sendOnce, awaitReply };
}
