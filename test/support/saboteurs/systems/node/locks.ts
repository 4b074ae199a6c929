import type { NodeContext } from '../../../../../src/hosts/node-api/program.js';
import { type Blueprint, type Fields, isExclusiveLock, leaseMsOf } from '../blueprint.js';
import { setPath } from './names.js';
import { type Command, GIVE_UP_MS, listNodes, type Outcome, type StartService } from './service.js';

/** With the sabotages, this section is never left, or one in this many gets an old token. */
const BROKEN_SECTION = 5;
const NS_PER_MS = 1e6;

const holdMsOf = ({ timerMs }: Blueprint) => Math.min(timerMs, 20);

interface Claim {
  client: string;
  id: string;
  isShared?: boolean;
}

function mayJoin(
  { permits, sharedField, sabotage }: Blueprint,
  holders: readonly Claim[],
  { isShared }: Claim,
): boolean {
  const limit = permits ?? (sharedField === undefined ? 1 : Infinity);
  if (holders.length >= limit + Number(sabotage === 'grants a permit too many')) return false;
  if (sharedField === undefined || holders.length === 0) return true;
  return isShared === true && (sabotage === 'lets a reader join a writer' || holders.every((one) => one.isShared));
}

/** The first node grants each lock in the order of the requests. With `expiryMs`, it also takes a lock back after that time. */
function startLockServer(node: NodeContext, system: Blueprint, expiryMs?: number) {
  const locks = new Map<unknown, { holders: Claim[]; queue: (Claim & { since: number })[] }>();
  let grants = 0;

  function grant(key: unknown): void {
    const { holders, queue } = locks.get(key)!;
    while (queue.length > 0 && mayJoin(system, holders, queue[0]!)) {
      const first = queue.shift()!;
      holders.push(first);
      const isReused = ++grants % BROKEN_SECTION === 0 && system.sabotage === 'reuses a fencing token';
      node.send(first.client, {
        type: 'grant',
        id: first.id,
        token: isReused ? grants - 2 : grants,
        waited: node.now() - first.since,
      });
      if (expiryMs !== undefined) node.after(expiryMs, () => release({ key, id: first.id }));
    }
  }

  function release({ key, id }: Fields): void {
    const lock = locks.get(key)!;
    lock.holders = lock.holders.filter((holder) => holder.id !== id);
    grant(key);
  }

  return {
    acquire({ src, body: { key, id, isShared } }: { src: string; body: Fields }) {
      locks.getOrInsert(key, { holders: [], queue: [] }).queue.push({ client: src, id, isShared, since: node.now() });
      grant(key);
    },
    release: ({ body }: { body: Fields }) => release(body),
  };
}

/** Clients hold the lock. The first node decides each request at once, and refuses those that would have to wait. */
export const startClientLock: StartService = (node, system) => {
  const [server] = listNodes(node) as [string];
  const locks = new Map<unknown, Claim[]>();
  const waiting = new Map<string, (outcome: Outcome) => void>();

  function decide({ id, kind, args: { key, isShared } }: Command): boolean {
    const claim = { client: id.split(' ')[0]!, id, isShared };
    const holders = locks.get(key) ?? [];
    const others = holders.filter(({ client }) => client !== claim.client);
    const isAllowed = kind === 'acquire' ? mayJoin(system, others, claim) : others.length < holders.length;
    if (isAllowed) locks.set(key, kind === 'acquire' ? [...others, claim] : others);
    return isAllowed;
  }

  return {
    execute(command, respond) {
      waiting.set(command.id, respond);
      node.send(server, { type: 'decide', command });
    },
    handlers: {
      decide: ({ src, body: { command } }: Fields) =>
        node.send(src, { type: 'decided', id: command.id, ok: decide(command) }),
      decided: ({ body: { id, ok } }: Fields) => waiting.get(id)!({ fields: { ok } }),
    },
  };
};

const modeOf = ({ sharedField }: Blueprint, { isShared }: Fields) => sharedField && { [sharedField]: isShared };

/** Returns the function that asks the server for a lock, and the handler of its grants. */
function createLockClient(node: NodeContext) {
  const [server] = listNodes(node) as [string];
  const waiting = new Map<string, (grant: Fields) => void>();
  let requests = 0;
  return {
    server,
    acquire({ key, isShared }: Fields, onGrant: (grant: Fields, release: () => void) => void): void {
      const id = `${node.id} ${++requests}`;
      waiting.set(id, (grant) => onGrant(grant, () => node.send(server, { type: 'release', key, id })));
      node.send(server, { type: 'acquire', key, id, isShared });
    },
    grant: ({ body }: { body: Fields }) => waiting.get(body.id)!(body),
  };
}

export const startLock: StartService = (node, system) => {
  const { names, has, sabotage } = system;
  const client = createLockClient(node);
  let sections = 0;
  return {
    execute({ args }, respond) {
      const { key } = args;
      const lock = key === undefined ? {} : setPath({}, names.lock!, key);
      let hasEntered = false;
      function enter(release: () => void): void {
        if (hasEntered) return release();
        hasEntered = true;
        node.record(names.enter!, { ...lock, ...modeOf(system, args) });
        node.after(holdMsOf(system), () => {
          node.record(names.leave!, lock);
          if (++sections !== BROKEN_SECTION || sabotage !== 'leaves a key locked') release();
          respond({ fields: {} });
        });
      }
      if (has.requestEvent) node.record(names.want!, lock);
      client.acquire(args, (_grant, release) => enter(release));
      if (sabotage === 'has a split brain') node.after(GIVE_UP_MS, () => enter(() => {}));
    },
    handlers: { ...startLockServer(node, system), grant: client.grant },
  };
};

/**
 * Leases with fencing tokens. The first node is also the storage, which rejects an old token. A holder either writes at once,
 * however late its grant is, or holds the lease for a moment if the grant came in time. The server waits for two lease
 * periods, because a grant that is in time may have taken one.
 */
export const startLease: StartService = (node, system) => {
  const { names, has } = system;
  const leaseMs = leaseMsOf(system);
  const client = createLockClient(node);
  let highestToken = 0;

  function work(args: Fields, done: () => void): void {
    const askedAt = node.now();
    client.acquire(args, ({ token, waited }, release) => {
      // The time in the server's queue does not count, or a long queue would never drain.
      if (!has.instantSections && node.now() - askedAt - waited >= leaseMs * NS_PER_MS) {
        release();
        return work(args, done);
      }
      // A node may have several leases that are not exclusive, and must number them.
      const grant = { [isExclusiveLock(system) ? names.token! : 'request']: token };
      function leave(): void {
        node.record(names.leave!, grant);
        release();
        done();
      }
      node.record(names.enter!, { ...grant, ...modeOf(system, args) });
      node.send(client.server, { type: 'store', token });
      if (has.instantSections) leave();
      else node.after(holdMsOf(system), leave);
    });
  }

  return {
    execute({ args }, respond) {
      if (has.requestEvent) node.record(names.want!, {});
      work(args, () => respond({ fields: {} }));
    },
    handlers: {
      ...startLockServer(node, system, 2 * leaseMs),
      grant: client.grant,
      store({ body }) {
        if ((body.token as number) < highestToken) return;
        highestToken = body.token as number;
        node.record(names.stored!, { [names.token!]: highestToken });
      },
    },
  };
};
