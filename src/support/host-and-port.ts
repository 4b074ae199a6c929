/** Parses `HOST:PORT` or `[IPV6]:PORT`. Returns undefined for anything else. */
export function parseHostAndPort(text: string): { host: string; port: number } | undefined {
  const [, name, ipv6, digits] = /^(?:([\w.-]+)|\[([\da-f:.]+)\]):(\d{1,5})$/i.exec(text) ?? [];
  const host = name ?? ipv6;
  const port = Number(digits);
  return host !== undefined && port >= 1 && port <= 65535 ? { host, port } : undefined;
}
