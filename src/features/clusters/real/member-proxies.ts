import { ADAPTER_NAME } from '../../../history/event.js';
import type { ReplyRule } from '../../simulators/network/reply-loss.js';
import type { StreamNetwork } from '../../simulators/network/stream-network.js';
import type { Member, MembersPlan } from '../adapter/api/members.js';
import { planMembers } from '../members/cluster-layout.js';
import { LOGIN_ADVICE } from './member-server.js';
import { filterProxiedConnection, type WireObserver } from './proxied-connection.js';
import { startTcpProxy, type TcpProxy } from './tcp-proxy.js';

/**
 * Shows the traffic of real members without namespaces. Each caller gets a loopback port of its own for each port of another
 * member, and finds it in its placeholders. So the proxy knows both ends of a connection.
 */
export interface MemberProxies extends Pick<StreamNetwork, 'loseReplies'> {
  /** Returns the members with the ports on which `caller`, a member or the adapter, reaches them. */
  viewFrom(caller: string): Member[];
  /** Must be called before any member starts. */
  observe(observer: WireObserver, onClosed: (connection: number) => void, onRefusedLogin: (why: string) => void): void;
  /** Silences a member's connections for good. It gets no new ones until the returned function is called. */
  block(member: string): () => void;
  /** While this is on, new connections are only forwarded. A migration is no part of the run. */
  setHidden(isHidden: boolean): void;
  hasConnected(member: string): boolean;
  close(): Promise<unknown>;
}

/** `required` means that the run's faults or its verdict depend on the traffic. Otherwise it only serves the report. */
export type ProxyUse = 'required' | 'optional';

/** The error codes of Redis and NATS. They only choose a hint. */
const REFUSED_LOGIN = /^-(?:NOAUTH |ERR 'Authorization Violation')/;

export async function startMemberProxies(
  plan: MembersPlan,
  members: readonly Member[],
  use: ProxyUse,
  /** See StoreGuard. Such a member gets no connections. */
  isUnproven: (member: string) => boolean,
): Promise<MemberProxies> {
  const groups = new Map(planMembers(plan).map(({ name, group }) => [name, group]));
  const machines = new Map(
    [...members, { name: ADAPTER_NAME, ports: {} }].map(({ name, ports }) => {
      const listening = { tcp: new Set(Object.values(ports)) };
      return [name, { name, listening, replyRules: new Set<ReplyRule>(), crashes: 0, blocks: 0, hasConnected: false }];
    }),
  );
  const proxies: TcpProxy[] = [];
  let observer: WireObserver;
  let onClosed: (connection: number) => void;
  let onRefusedLogin: (why: string) => void;
  let connectionCount = 0;
  let isHidden = false;

  /** The servers of a cluster must agree on their addresses, and what they send each other is no step. */
  function isDirect(caller: string, target: string): boolean {
    const group = groups.get(target)!;
    return caller === target || (groups.get(caller) === group && (group.url !== undefined || use === 'optional'));
  }

  async function placeBehindProxies(caller: string, target: Member): Promise<Member> {
    const client = machines.get(caller)!;
    const server = machines.get(target.name)!;
    const isBlocked = () => client.blocks + server.blocks > 0;
    const ports = { ...target.ports };
    for (const [name, port] of isDirect(caller, target.name) ? [] : Object.entries(ports)) {
      const address = { host: target.host, port };
      const proxy = await startTcpProxy(
        () => (isBlocked() || isUnproven(target.name) ? undefined : address),
        (reset) => {
          if (isHidden) return undefined;
          const number = ++connectionCount;
          client.hasConnected = true;
          if (isBlocked()) reset();
          const connection = { number, client, server, address, reset, onClosed: () => onClosed(number) };
          const filter = filterProxiedConnection(connection, observer);
          return {
            ...filter,
            onData(isClient, chunk, pass) {
              if (!isClient && REFUSED_LOGIN.test(chunk.toString('latin1', 0, 32)))
                onRefusedLogin(`${target.name} refused ${caller}, which did not log in. ${LOGIN_ADVICE}`);
              filter.onData(isClient, chunk, pass);
            },
          };
        },
      );
      proxies.push(proxy);
      ports[name] = proxy.port;
    }
    return { ...target, ports };
  }

  const views = new Map<string, Member[]>();
  for (const caller of machines.keys())
    views.set(caller, await Promise.all(members.map((target) => placeBehindProxies(caller, target))));

  return {
    viewFrom: (caller) => views.get(caller)!,
    observe(...given) {
      [observer, onClosed, onRefusedLogin] = given;
    },
    block(member) {
      const machine = machines.get(member)!;
      machine.crashes++;
      machine.blocks++;
      return () => void machine.blocks--;
    },
    loseReplies(member, rule) {
      const { replyRules } = machines.get(member)!;
      replyRules.add(rule);
      return () => void replyRules.delete(rule);
    },
    setHidden: (given) => void (isHidden = given),
    hasConnected: (member) => machines.get(member)!.hasConnected,
    close: () => Promise.all(proxies.map((proxy) => proxy.close())),
  };
}
