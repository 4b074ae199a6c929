import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { NodeExtras } from '../../../hosts/process/node-launcher.js';
import { parseHostAndPort } from '../../../support/host-and-port.js';
import { guardCleanup } from '../../../support/processes/process-groups.js';
import type { MembersPlan } from '../adapter/api/members.js';
import type { OutsideFaults, OutsidePlan } from '../faults/outside-plan.js';
import { ForeignServerError } from '../real/foreign-servers.js';
import { createRunningMembers, type RunningMembers, type RunningMembersOptions } from '../real/running-members.js';
import { startTcpProxy, type TcpProxy } from '../real/tcp-proxy.js';
import { createCommandQueue } from './command-queue.js';
import { createOutsideVariables, type OutsideVariables } from './variables.js';

/** A system behind adapters: the members of a cluster, or whatever the user's commands and TCP proxies control. */
export interface OutsideSystem {
  /**
   * Starts the proxies and runs `setup`. With members, it only creates their machines, and the rest follows once the run has
   * started them. `close` must be called afterward, whatever happens.
   */
  open(signal: AbortSignal | undefined): Promise<void>;
  /** Returns the variables for the nodes, and the passwords that their logs must not show. */
  forNodes(): NodeExtras;
  /** Returns the interface for faults. Its callbacks, and `onFailure`, are called through `dispatch`. */
  attach(dispatch: (callback: () => void) => void, onFailure: (problem: string) => void): OutsideFaults;
  readonly members: Pick<RunningMembers, 'attach'> | undefined;
  /** Ends the active faults, runs `teardown`, and stops the proxies and the members. */
  close(): Promise<void>;
  /** Describes each command that has failed so far and, after `close`, each proxy that left the system unreachable. */
  readonly problems: readonly string[];
  /** Returns the mistake in the system file that has ended the run, if one has. */
  refusal(): Error | undefined;
}

/** How the scenario's cluster must be set up. */
export type MemberNeeds = Omit<RunningMembersOptions, 'config' | 'logFolder' | 'onServing' | 'onFailure' | 'onRefusal'>;

/** `folder` is the run's folder, and `config` the system's configuration. */
export function createOutsideSystem(
  plan: OutsidePlan,
  folder: string,
  config: Record<string, unknown>,
  cluster?: { plan: MembersPlan; needs: MemberNeeds },
): OutsideSystem {
  // These files may hold passwords, so they stay out of the run's folder, which is often published.
  const privateFolder = mkdtempSync(resolve(tmpdir(), 'touchstone-outside-'));
  const cleanup = guardCleanup(privateFolder);
  const commandVariables = {
    TOUCHSTONE_ENV: join(privateFolder, 'variables'),
    TOUCHSTONE_CONFIG: join(privateFolder, 'config.json'),
    TOUCHSTONE_RUN_DIR: resolve(folder),
  };
  const addresses: Record<string, string> = {};
  const variables = createOutsideVariables(plan, addresses, commandVariables.TOUCHSTONE_ENV);
  const proxies = new Map<string, TcpProxy>();
  const problems: string[] = [];
  let signal: AbortSignal | undefined;
  let refusal: Error | undefined;
  let notify = (_problem: string): void => {};
  const commands = createCommandQueue({
    plan,
    variables,
    commandVariables,
    folder,
    cleanupScript: cleanup.script,
    onFailure,
  });
  const members =
    cluster &&
    createRunningMembers(cluster.plan, {
      ...cluster.needs,
      config,
      logFolder: folder,
      onServing: setUp,
      onFailure,
      onRefusal,
    });

  function onFailure(problem: string): void {
    if (!problems.includes(problem)) problems.push(problem);
    notify(problem);
  }

  function onRefusal(error: Error): void {
    if (error instanceof ForeignServerError) refusal ??= error;
    onFailure(error.message);
  }

  async function setUp(): Promise<void> {
    if (refusal !== undefined) return;
    Object.assign(addresses, members?.addresses());
    writeFileSync(commandVariables.TOUCHSTONE_ENV, '');
    writeFileSync(commandVariables.TOUCHSTONE_CONFIG, JSON.stringify(config));
    for (const [name, target] of Object.entries(plan.proxies)) {
      const proxy = await startTcpProxy(() => {
        // A command that is still running may have published the port.
        variables.reload();
        return parseHostAndPort(variables.expand(target) ?? '');
      });
      proxies.set(name, proxy);
      addresses[`TOUCHSTONE_PROXY_${name.toUpperCase().replaceAll('-', '_')}`] = `127.0.0.1:${proxy.port}`;
    }
    await commands.setup(signal);
    if (problems.length > 0) return;
    for (const problem of signal?.aborted ? ['interrupted'] : findUnresolved(plan, variables)) onFailure(problem);
  }

  return {
    problems,
    refusal: () => refusal,
    members,
    open(given) {
      signal = given;
      return members?.open().catch(onRefusal) ?? setUp();
    },
    forNodes() {
      const { environment, prefix = [] } = members?.forAdapters() ?? {};
      return { environment: { ...environment, ...variables.values() }, prefix };
    },
    attach(dispatch, onProblem) {
      notify = (problem) => dispatch(() => onProblem(problem));
      return {
        begin(action, onBegun) {
          if (action.kind === 'command') {
            void commands.beginFault(action.name).then(() => dispatch(onBegun));
            return (onEnded) => void commands.endFault(action.name).then(() => dispatch(onEnded));
          }
          const end = proxies.get(action.name)!.begin(action);
          onBegun();
          return (onEnded) => onEnded(end());
        },
      };
    },
    async close() {
      notify = () => {};
      problems.push(...findUnreachable(proxies));
      // A fault that is still active must not disturb a teardown that connects through a proxy.
      for (const proxy of proxies.values()) proxy.endFaults();
      await commands.close();
      await Promise.all([...proxies.values()].map((proxy) => proxy.close()));
      await members?.close();
      cleanup.release();
    },
  };
}

/** One target may be down for a whole run, as a standby is. If no proxy reached its target, the run tested nothing. */
function findUnreachable(proxies: ReadonlyMap<string, TcpProxy>): string[] {
  if ([...proxies.values()].some(({ upstream }) => upstream.hasConnected)) return [];
  return [...proxies]
    .filter(([, { upstream }]) => upstream.errorCode !== undefined)
    .map(
      ([name, { upstream }]) =>
        `the proxy ${name} never connected to its target (${upstream.errorCode}). Check outside.proxies.${name}, and that the server is still running after setup`,
    );
}

/** The messages quote no value, because any value may hold a password. */
function findUnresolved({ environment, proxies }: OutsidePlan, variables: OutsideVariables): string[] {
  const unset = 'refers to a variable that is not set. Export it, or let setup append NAME=value to $TOUCHSTONE_ENV';
  const values = variables.values();
  return [
    ...Object.keys(environment).flatMap((name) => (name in values ? [] : [`outside.environment.${name} ${unset}`])),
    ...Object.entries(proxies).flatMap(([name, text]) => {
      const target = variables.expand(text);
      if (target === undefined) return [`outside.proxies.${name} ${unset}`];
      return parseHostAndPort(target) === undefined ? [`outside.proxies.${name} does not expand to HOST:PORT`] : [];
    }),
  ];
}
