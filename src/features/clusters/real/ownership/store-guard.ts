/**
 * Keeps every writer away from a store until its server has proved to be the run's own (server-ownership.ts). Until then, its member
 * does not count as listening. So the migrations, the later members, the adapter's `prepare` and all requests wait.
 */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { compiledEntry } from '../../../../support/package-root.js';
import { isStoreKind } from '../../adapter/api/group-state.js';
import type { Cluster, Member, MembersPlan } from '../../adapter/api/members.js';
import { listFixedLoopbackPorts } from '../../members/cluster-layout.js';
import { listTakenPorts } from '../../members/listening-ports.js';
import { memberSearchPath } from '../../members/requirements.js';
import { type ProbeTarget, probeServer, type ServerEnd } from '../../stores/server-probe.js';
import { ForeignServerError } from '../foreign-servers.js';
import type { MemberServer } from '../member-server.js';
import { listHeldSockets } from './held-sockets.js';
import { whyServerIsForeign } from './server-ownership.js';

export interface StoreGuard {
  /** Returns true for a member with a store whose server is not yet known to be the run's. */
  isUnproven(member: string): boolean;
  /** Examines each such member once it listens, until the run ends. */
  watch(servers: readonly MemberServer[]): void;
  /** Waits until a member that is about to start can do no harm. Returns false if it must not start. */
  awaitStoresFor(member: string): Promise<boolean>;
  /** Asks the servers again that have refused the login, which a migration or `prepare` may have created since. */
  reviewAssumed(): Promise<void>;
  close(): Promise<unknown>;
}

/** A container's server is a child of the container engine, so only the user can vouch for it. */
const OVERRIDE = 'TOUCHSTONE_DISPOSABLE_GROUPS';
const POLL_INTERVAL_MS = 25;
const RETRY_INTERVAL_MS = 100;
/** A forwarder never prints that it is ready. A server that is starting would log each probe, so it gets this long in between. */
const UNREADY_INTERVAL_MS = 2000;
/** A session that ends while the sockets are read looks like a foreign one. */
const ATTEMPTS = 3;
/** A store may itself wait for the member that waits for it, as for a coordinator. */
const MAX_HOLD_MS = 10_000;

/** `cluster` has the members' real ports, and `prefix` runs a command where it reaches them. */
export async function createStoreGuard(
  plan: MembersPlan,
  cluster: Cluster,
  prefix: readonly string[],
  onForeign: (error: Error) => void,
): Promise<StoreGuard> {
  const disposable = process.env[OVERRIDE]?.split(',') ?? [];
  const stores = Object.entries(plan.members.groups ?? {}).flatMap(([group, { state = '' }]) =>
    isStoreKind(state) && !disposable.includes(group)
      ? cluster.groups[group]!.map((member) => ({ group, member, kind: state, isProven: false, isAssumed: false }))
      : [],
  );
  type GuardedStore = (typeof stores)[number];
  const members = [cluster.members, ...Object.values(cluster.groups)].flat();
  const addresses = members.flatMap(({ host, ports }) => Object.values(ports).map((port) => ({ host, port })));
  const fixedPorts = listFixedLoopbackPorts(plan);
  const randomPorts = addresses.map(({ port }) => port).filter((port) => !fixedPorts.includes(port));
  const taken = stores.length > 0 && fixedPorts.length > 0 && prefix.length === 0 ? await listTakenPorts() : [];
  for (const { group, member } of stores) {
    const port = choosePort(member);
    if (port === undefined || !taken.includes(port)) continue;
    const why = `another program listens on port ${port}, which is fixed under "ports". Stop that program, or leave the number out`;
    throw new ForeignServerError(describeRefusal(group, why));
  }
  const earlier = stores.length === 0 ? [] : await listHeldSockets([]);
  const closing = new AbortController();
  let servers: readonly MemberServer[] = [];
  let watching: Promise<unknown> = Promise.resolve();

  const serverOf = (member: Member) => servers.find(({ name }) => name === member.name)!;
  const isOpen = () => !closing.signal.aborted;

  function refuse(error: Error): void {
    if (isOpen()) onForeign(error);
    closing.abort();
  }

  /** Changes nothing if the server does not answer yet. One that is not ready can be refused, but not accepted. */
  async function examine(store: GuardedStore, isReady = true): Promise<void> {
    const { group, member, kind } = store;
    const target = { kind, url: member.url!, host: member.host, port: choosePort(member) };
    async function inspect(end: ServerEnd | undefined): Promise<string | undefined> {
      if (end === undefined) return undefined;
      const sockets = await listHeldSockets(servers);
      const why = await whyServerIsForeign(end, { member: member.name, sockets, earlier, addresses, randomPorts });
      if (why === undefined && isReady) Object.assign(store, { isProven: true, isAssumed: end.isAssumed === true });
      return why;
    }
    for (let attempt = 1; isOpen(); attempt++) {
      const why = await (prefix.length === 0 ? probeServer(target, inspect) : probeInNetwork(prefix, target, inspect));
      if (why === undefined) return;
      if (attempt === ATTEMPTS) refuse(new ForeignServerError(describeRefusal(group, why, disposable)));
    }
  }

  async function keepExamining(store: GuardedStore): Promise<void> {
    const server = serverOf(store.member);
    let unreadySince = performance.now();
    while (!store.isProven && isOpen()) {
      const isUp = server.mayAnswer();
      const isStuck = server.hasOpenPort() && performance.now() - unreadySince > UNREADY_INTERVAL_MS;
      if (isUp || isStuck) await examine(store, isUp);
      if (isStuck || !server.hasOpenPort()) unreadySince = performance.now();
      if (!store.isProven) await sleep(isUp ? RETRY_INTERVAL_MS : POLL_INTERVAL_MS);
    }
  }

  return {
    isUnproven: (name) => stores.some(({ member, isProven }) => member.name === name && !isProven),
    watch(given) {
      servers = given;
      watching = Promise.all(stores.map((store) => keepExamining(store).catch(refuse)));
    },
    async awaitStoresFor(name) {
      if (stores.some(({ member }) => member.name === name) || stores.every(({ isProven }) => isProven)) return true;
      const isStarting = ({ member, isProven }: GuardedStore) => !isProven && serverOf(member).hasProcess();
      const deadline = performance.now() + MAX_HOLD_MS;
      // The first pause lets the stores of the same stage start.
      do await sleep(POLL_INTERVAL_MS);
      while (isOpen() && stores.some(isStarting) && performance.now() < deadline);
      return isOpen();
    },
    reviewAssumed: async () =>
      void (await Promise.all(stores.filter(({ isAssumed }) => isAssumed).map((store) => examine(store)))),
    close() {
      closing.abort();
      return watching;
    },
  };
}

/** Returns the member's port that its URL names, or else its first. */
function choosePort({ url = '', ports }: Member): number | undefined {
  const all = Object.values(ports);
  return all.find((port) => URL.canParse(url) && new URL(url).port === String(port)) ?? all[0];
}

/** Does what `probeServer` does, from a process that `prefix` puts into the members' network namespace. */
async function probeInNetwork<Result>(
  [program, ...args]: readonly string[],
  target: ProbeTarget,
  inspect: (end: ServerEnd | undefined) => Promise<Result>,
): Promise<Result> {
  const entry = compiledEntry('src/features/clusters/real/ownership/probe-main.ts');
  const env = { PATH: memberSearchPath() };
  const child = spawn(program!, [...args, process.execPath, entry], { env, stdio: ['pipe', 'pipe', 'ignore'] });
  child.on('error', () => {});
  child.stdin.on('error', () => {}).write(`${JSON.stringify(target)}\n`);
  try {
    for await (const line of createInterface({ input: child.stdout }))
      return await inspect(JSON.parse(line) ?? undefined);
    return await inspect(undefined);
  } finally {
    child.stdin.end();
  }
}

/** `disposable` are the groups that the user has vouched for. It is absent if vouching would not help. */
function describeRefusal(group: string, why: string, disposable?: readonly string[]): string {
  const override = disposable && `${OVERRIDE}=${[...disposable, group]}`;
  return [
    `members.groups.${group} does not run the server behind its "url": ${why}.`,
    'The run was stopped, because tests and restores would overwrite the data of that server.',
    `Let the group's "command" start the server itself, as "use" does, and load your data with "schema" or "migrate".`,
    ...(override ? [`Only if the command starts a new container whose data may be destroyed, set ${override}.`] : []),
  ].join('\n');
}
