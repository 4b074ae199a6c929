import type { NodeContext } from '../../../../../src/hosts/node-api/program.js';
import { type Blueprint, type Fields, leaseMsOf } from '../blueprint.js';
import { setPath } from './names.js';
import { GIVE_UP_MS, listNodes, type StartService } from './service.js';

/** With the sabotages, this section is never left, or one in this many gets an old token. */
const BROKEN_SECTION = 5;
const NS_PER_MS = 1e6;

const holdMsOf = ({ timerMs }: Blueprint) => Math.min(timerMs, 20);

/** The first node grants each lock in turn. With `expiryMs`, it also takes a lock back after that time. */
function startLockServer(node: NodeContext, { sabotage }: Blueprint, expiryMs?: number) {
  const queues = new Map<unknown, { client: string; id: string; since: number }[]>();
  let grants = 0;

  function grant(key: unknown): void {
    const [first] = queues.get(key)!;
    if (first === undefined) return;
    const isReused = ++grants % BROKEN_SECTION === 0 && sabotage === 'reuses a fencing token';
    node.send(first.client, {
      type: 'grant',
      id: first.id,
      token: isReused ? grants - 2 : grants,
      waited: node.now() - first.since,
    });
    if (expiryMs !== undefined) node.after(expiryMs, () => release({ key, id: first.id }));
  }

  function release({ key, id }: Fields): void {
    const queue = queues.get(key)!;
    if (queue[0]?.id !== id) return;
    queue.shift();
    grant(key);
  }

  return {
    acquire({ src, body: { key, id } }: { src: string; body: Fields }) {
      if (queues.getOrInsert(key, []).push({ client: src, id, since: node.now() }) === 1) grant(key);
    },
    release: ({ body }: { body: Fields }) => release(body),
  };
}

/** Returns the function that asks the server for a lock, and the handler of its grants. */
function createLockClient(node: NodeContext) {
  const [server] = listNodes(node) as [string];
  const waiting = new Map<string, (grant: Fields) => void>();
  let requests = 0;
  return {
    server,
    acquire(key: unknown, onGrant: (grant: Fields, release: () => void) => void): void {
      const id = `${node.id} ${++requests}`;
      waiting.set(id, (grant) => onGrant(grant, () => node.send(server, { type: 'release', key, id })));
      node.send(server, { type: 'acquire', key, id });
    },
    grant: ({ body }: { body: Fields }) => waiting.get(body.id)!(body),
  };
}

export const startLock: StartService = (node, system) => {
  const { names, has, sabotage } = system;
  const client = createLockClient(node);
  let sections = 0;
  return {
    execute({ args: { key } }, respond) {
      const lock = key === undefined ? {} : setPath({}, names.lock!, key);
      let hasEntered = false;
      function enter(release: () => void): void {
        if (hasEntered) return release();
        hasEntered = true;
        node.record(names.enter!, lock);
        node.after(holdMsOf(system), () => {
          node.record(names.leave!, lock);
          if (++sections !== BROKEN_SECTION || sabotage !== 'leaves a key locked') release();
          respond({ fields: {} });
        });
      }
      if (has.requestEvent) node.record(names.want!, lock);
      client.acquire(key, (_grant, release) => enter(release));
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

  function work(done: () => void): void {
    const askedAt = node.now();
    client.acquire(undefined, ({ token, waited }, release) => {
      // The time in the server's queue does not count, or a long queue would never drain.
      if (!has.instantSections && node.now() - askedAt - waited >= leaseMs * NS_PER_MS) {
        release();
        return work(done);
      }
      function leave(): void {
        node.record(names.leave!, { [names.token!]: token });
        release();
        done();
      }
      node.record(names.enter!, { [names.token!]: token });
      node.send(client.server, { type: 'store', token });
      if (has.instantSections) leave();
      else node.after(holdMsOf(system), leave);
    });
  }

  return {
    execute(_command, respond) {
      if (has.requestEvent) node.record(names.want!, {});
      work(() => respond({ fields: {} }));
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
