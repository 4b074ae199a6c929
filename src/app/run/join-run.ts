import { mkdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { SYSTEMS } from '../../banks/registry.js';
import { type JoinGrant, redeemTicket } from '../../hosts/process/join/redeem-ticket.js';
import { type ServeOutcome, serveNode } from '../../hosts/process/join/serve-node.js';
import { JoinRefusedError, parseTicket } from '../../hosts/process/join/ticket.js';
import { type NodeCommand, nodeCommandLine } from '../../hosts/process/node-command.js';
import { dataFolderOf } from '../../hosts/process/node-launcher.js';
import { type BrokerAddress, parseBrokerAddress } from '../../nats/address.js';
import { VERSION } from '../../support/package-root.js';
import { inheritForNode } from '../../support/processes/inherited-variables.js';
import { maskSecretsInFolder } from '../../support/secrets/redact-bytes.js';
import type { System } from '../../system/system.js';
import { UsageError } from '../usage-error.js';

export interface JoinRunOptions {
  ticket: string;
  /** The user's program. Without it, the node is the built-in program that the run names. */
  command: readonly string[] | undefined;
  /** The user's system, from `--system`. Its program runs if there is no `command`. */
  system?: System | undefined;
  /** The value of `--nats`. */
  nats: string | undefined;
  env: Readonly<Record<string, string | undefined>>;
  /** An existing folder, in which the node gets a folder for its logs and data. */
  out: string;
  log(line: string): void;
  signal: AbortSignal;
}

/** Joins a run and serves one of its nodes until the run ends. Throws JoinRefusedError or UsageError if it cannot join. */
export async function joinRun(options: JoinRunOptions): Promise<ServeOutcome> {
  const { command, system, nats, env, log, signal } = options;
  const ticket = parseTicket(options.ticket, VERSION);
  // The variable names the user's broker, so it does not apply if the run started its own.
  const address = nats ?? (ticket.access === 'ticket' ? undefined : env.TOUCHSTONE_NATS_URL || undefined);
  const broker = address === undefined ? undefined : parseJoinAddress(address, nats !== undefined);
  const grant = await redeemTicket(ticket, broker, {
    machine: hostname(),
    hasOwnProgram: (command ?? system) !== undefined,
  });
  const program = command === undefined ? findProgram(grant, system) : { command };
  const folder = resolve(options.out, `join-${ticket.run}-${ticket.node}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  log(`Joined a run of ${grant.system} at ${grant.url} as ${ticket.node}. Logs and data: ${folder}`);
  const served = serveNode({
    ticket,
    grant,
    command: nodeCommandLine(program, system?.file ?? grant.system),
    environment: inheritForNode(system?.node?.inheritEnv),
    folder,
    log,
    signal,
  });
  return served.finally(() => maskSecretsInFolder(dataFolderOf(folder, ticket.node)));
}

function parseJoinAddress(address: string, isFlag: boolean): BrokerAddress {
  try {
    return parseBrokerAddress(address);
  } catch {
    throw new UsageError(
      `invalid broker in ${isFlag ? '--nats' : 'TOUCHSTONE_NATS_URL'}. Expected a URL such as nats://192.168.1.5:4222.`,
    );
  }
}

/** The names come from the network, so they may only select among the programs that ship with Touchstone or are in `own`. */
function findProgram({ system, mutant }: JoinGrant, own: System | undefined): NodeCommand {
  if (own !== undefined && own.name !== system)
    throw new JoinRefusedError(`the run is of ${system}, but --system defines ${own.name}.`);
  const definition = own ?? (Object.hasOwn(SYSTEMS, system) ? SYSTEMS[system] : undefined);
  if (definition === undefined) throw new JoinRefusedError(`this Touchstone has no system "${system}".`);
  if (mutant === undefined) return { reference: true };
  if (Object.hasOwn(definition.mutants, mutant)) return { mutant };
  throw new JoinRefusedError(`this Touchstone has no mutant "${mutant}" of ${system}.`);
}
