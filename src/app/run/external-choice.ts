import { parseDuration } from '../../hosts/node-api/duration.js';
import type { ExternalNodes } from '../../hosts/process/join/external-nodes.js';
import { formatListenAddress, parseListenAddress } from '../../nats/listen-address.js';
import type { EXTERNAL_OPTIONS } from '../options/option-table.js';
import type { ParsedOptions } from '../options/run-request.js';
import { UsageError, unknownValueError } from '../usage-error.js';

/** The flags for nodes that the user starts with `touchstone join`. */
export type ExternalFlags = Pick<ParsedOptions, (typeof EXTERNAL_OPTIONS)[number]>;

/** The longest delay that a timer supports is about 24 days. */
const MAX_JOIN_TIMEOUT_MS = 7 * 24 * 3600e3;

/**
 * Returns the external nodes that the flags name, or undefined if there are none. `broker` is undefined for the
 * simulator. Throws UsageError if the flags are invalid or contradict the host.
 */
export function chooseExternalNodes(
  { external, listen, joinTimeout }: ExternalFlags,
  known: readonly string[],
  broker: string | undefined,
): ExternalNodes | undefined {
  if (external === undefined) {
    if (listen === undefined && joinTimeout === undefined) return undefined;
    const flag = listen === undefined ? '--join-timeout' : '--listen';
    throw new UsageError(`${flag} requires --external, the nodes that you start yourself, such as --external n2,n3.`);
  }
  if (broker === undefined)
    throw new UsageError(
      '--external cannot be combined with --sim or host: sim, because the simulator runs every node itself.',
    );
  const nodes = external.split(',').map((name) => name.trim());
  for (const [i, node] of nodes.entries()) {
    if (!known.includes(node)) throw unknownValueError('--external node', node, known);
    if (nodes.indexOf(node) < i) throw new UsageError(`--external names ${node} twice.`);
  }
  return {
    nodes,
    listen: listen === undefined ? undefined : parseListenFlag(listen, broker),
    timeoutMs: joinTimeout === undefined ? undefined : parseJoinTimeoutFlag(joinTimeout),
  };
}

/** Throws UsageError if `--external` is given for more than one run. */
export function ensureSingleExternalRun({ external }: ExternalFlags, runs: number): void {
  if (external !== undefined && runs > 1)
    throw new UsageError(
      `--external needs exactly one run, because a ticket is valid for one run only, but this command has ${runs}. Run them one at a time.`,
    );
}

/** Converts the choice back to command-line arguments. */
export function formatExternalFlags({ nodes, listen, timeoutMs }: ExternalNodes): string[] {
  return [
    ...['--external', nodes.join(',')],
    ...(listen === undefined ? [] : ['--listen', formatListenAddress(listen)]),
    ...(timeoutMs === undefined ? [] : ['--join-timeout', `${timeoutMs / 1000}s`]),
  ];
}

function parseListenFlag(text: string, broker: string): ExternalNodes['listen'] {
  if (broker !== 'embedded' && broker !== 'server')
    throw new UsageError(
      '--listen applies only to a broker that Touchstone starts, but --nats or TOUCHSTONE_NATS_URL names your own. Remove one of them.',
    );
  const address = parseListenAddress(text);
  if (address !== undefined) return address;
  throw new UsageError(
    `invalid --listen "${text}". Expected an address of this machine and an optional port, such as 192.168.1.5 or 0.0.0.0:4222.`,
  );
}

function parseJoinTimeoutFlag(text: string): number {
  const ms = (parseDuration(text, 's') ?? 0) / 1e6;
  if (ms >= 1 && ms <= MAX_JOIN_TIMEOUT_MS) return ms;
  throw new UsageError(`invalid --join-timeout "${text}". Expected a duration of at most a week, such as 30s or 20m.`);
}
