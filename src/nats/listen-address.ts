import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';

/** Where a broker that Touchstone starts accepts connections. Port 0 selects a free port. */
export interface ListenAddress {
  host: string;
  port: number;
}

export const LOOPBACK_ADDRESS: Readonly<ListenAddress> = { host: '127.0.0.1', port: 0 };

export const LISTEN_ADVICE = '--listen needs an address of this machine and a free port';

/** Parses `host`, `host:port`, `[IPv6]:port` or a bare IPv6 address. Returns undefined for anything else. */
export function parseListenAddress(text: string): ListenAddress | undefined {
  if (isIPv6(text)) return { host: text, port: 0 };
  const [, name, ipv6, port = '0'] = /^(?:([\w.-]+)|\[(.+)\])(?::(\d{1,5}))?$/.exec(text) ?? [];
  // A resolver would take a bare port number for an IPv4 address.
  const host = ipv6 !== undefined && isIPv6(ipv6) ? ipv6 : /^\d+$/.test(name ?? '') ? undefined : name;
  return host === undefined || Number(port) > 65535 ? undefined : { host, port: Number(port) };
}

export function formatListenAddress({ host, port }: ListenAddress): string {
  return `${isIPv6(host) ? `[${host}]` : host}${port === 0 ? '' : `:${port}`}`;
}

const isWildcard = (host: string) => host === '0.0.0.0' || host === '::';

/** Returns the URL at which this machine reaches a broker that listens on `host` and `port`. */
export function localBrokerUrl(host: string, port: number): string {
  return `nats://${formatListenAddress({ host: isWildcard(host) ? LOOPBACK_ADDRESS.host : host, port })}`;
}

/** Returns the URLs at which other machines may reach that broker. A wildcard stands for this machine's addresses. */
export function publicBrokerUrls(host: string, port: number, interfaces = networkInterfaces()): string[] {
  const addresses = Object.values(interfaces)
    .flatMap((each) => each ?? [])
    // A link-local IPv6 address is useless without the other machine's name for its interface.
    .filter(({ internal, family, scopeid }) => !internal && (family === 'IPv4' || (host === '::' && !scopeid)))
    .sort((a, b) => a.family.localeCompare(b.family))
    .map(({ address }) => address);
  return (isWildcard(host) && addresses.length > 0 ? addresses : [host]).map((each) => localBrokerUrl(each, port));
}
