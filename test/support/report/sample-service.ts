import type { Violation } from '../../../checkers/base/verdict.js';
import { recoverRequestFields } from '../../../src/features/clusters/traffic/traffic-file.js';
import { ADAPTER_NAME, type EventLine } from '../../../src/history/event.js';
import type { TrafficExchange } from '../../../src/history/exchange.js';
import { explainChecks } from '../../../src/report/explanation/explain.js';
import { renderHtmlReport } from '../../../src/report/html/page.js';
import { SAMPLE_HEADER, sampleHistory } from './sample-history.js';
import { sampleReport, sampleVerdict } from './sample-report.js';

const MS = 1e6;
const PROTOCOLS: Readonly<Record<string, TrafficExchange['protocol']>> = {
  db: 'postgresql',
  cache: 'redis',
  broker: 'nats',
};

/** What a run of a made-up service consists of. Times are in ms. */
export interface ServiceScript {
  /** Adds an exchange, such as `SELECT 1 => 1 row`, that takes 2 ms. The route is `n1 db`, or `n1 db 2` for a second connection. */
  send(at: number, route: string, text: string, overrides?: Partial<TrafficExchange>): void;
  /** Adds exchanges that follow each other. */
  sendAll(at: number, route: string, texts: readonly string[]): void;
  /** Adds an operation of a client at a member, such as `c1 n1`, and its HTTP exchange. A violation cites those of `cite`. */
  operate(from: number, to: number, route: string, text: string, overrides?: Partial<TrafficExchange>): void;
  cite: ServiceScript['operate'];
  fault(from: number, to: number, name: string, member: string): void;
}

/** Returns the failed run of a service with the members n1, n2, worker, broker, cache and db. */
export function sampleServiceRun(summary: string, play: (script: ServiceScript) => void) {
  const exchanges: TrafficExchange[] = [];
  const events: { at: number; event: EventLine; isCited?: boolean }[] = [];
  const connections = new Map<string, number>();
  const send: ServiceScript['send'] = (at, route, text, overrides) => {
    const [from, to] = route.split(' ') as [string, string];
    const [request, reply] = text.split(' => ') as [string, string?];
    if (!connections.has(route)) connections.set(route, connections.size + 1);
    const protocol = PROTOCOLS[to] ?? PROTOCOLS[from] ?? 'http';
    exchanges.push({
      protocol,
      ...recoverRequestFields({ protocol, request }),
      connection: connections.get(route)!,
      from,
      to,
      start: at * MS,
      arrival: (at + 1) * MS,
      request,
      ...(reply !== undefined && { reply, replied: (at + 1) * MS, end: (at + 2) * MS }),
      outcome: reply === undefined ? 'sent' : reply.startsWith('ERROR') ? 'error' : 'ok',
      role: /^(BEGIN|COMMIT)/.test(request) ? 'transaction' : /^(SELECT|GET|MSG)/.test(request) ? 'read' : 'write',
      ...overrides,
    });
  };
  const operate =
    (isCited: boolean): ServiceScript['operate'] =>
    (from, to, route, text, overrides) => {
      const [node, at] = route.split(' ') as [string, string];
      const client = { v: 'client', node, life: 1, op: events.length + 1 } as const;
      const type = /\/(\w+)/.exec(text)![1];
      events.push({ at: from, event: { ...client, k: 'invoke', body: JSON.stringify({ do: type, at }) } });
      events.push({ at: to, event: { ...client, k: 'ok', body: '{}' }, isCited });
      send(from, `${ADAPTER_NAME} ${at} ${node}`, text, { replied: (to - 1) * MS, end: to * MS, ...overrides });
    };
  play({
    send,
    sendAll(at, route, texts) {
      for (const [i, text] of texts.entries()) send(at + 2 * i, route, text);
    },
    operate: operate(false),
    cite: operate(true),
    fault(from, to, name, member) {
      const fault = events.length + 1;
      const body = JSON.stringify({ name, options: { nodes: [member] } });
      events.push(
        { at: from, event: { v: 'fault', k: 'begin', fault, body } },
        { at: to, event: { v: 'fault', k: 'end', fault } },
      );
    },
  });
  events.sort((a, b) => a.at - b.at);
  const members = { count: 2, others: ['worker', 'broker', 'cache', 'db'] };
  const header = { ...SAMPLE_HEADER, clients: ['c1', 'c2', 'c3'], spec: { ...SAMPLE_HEADER.spec, members } };
  const history = sampleHistory(
    events.map(({ event }) => event),
    header,
    events.map(({ at }) => at * MS),
  );
  const cited = events.flatMap(({ isCited }, row) => (isCited ? row : []));
  const violation: Violation = {
    rule: 'broken',
    summary,
    vantage: 'client',
    events: cited,
    steps: [{ why: summary, events: cited }],
  };
  const checks = [{ ...sampleVerdict('fail'), checker: 'rules', violations: [violation] }];
  const traffic = { exchanges: exchanges.sort((a, b) => a.start - b.start), omitted: 0 };
  const explanations = explainChecks(history, checks, [], traffic);
  return { history, traffic, report: { ...sampleReport(), because: summary, unmet: [], checks, explanations } };
}

/** Returns the page of such a run, in which db and n1 have each printed two lines. */
export function sampleServicePage(pageScript: string, play: (script: ServiceScript) => void): string {
  const logs = ['db', 'n1'].map((member, i) => ({
    file: `${member}.member.log`,
    process: -1,
    member,
    read: () => ({ lines: ['first', 'second'], times: [(1 + i) * MS, (200 + i) * MS] }),
  }));
  const { report, history, traffic } = sampleServiceRun('item 7 is miscounted', play);
  return renderHtmlReport(report, history, pageScript, undefined, logs, '', traffic);
}

/** Two orders that read a counter before either writes it, while a relay polls an empty outbox. */
export function playLostUpdate({ operate, cite, sendAll }: ServiceScript): void {
  for (const id of [1, 2]) {
    operate(100, 112 + id, `c${id} n1`, `POST /orders {"id":4${id},"item":7} => 201`);
    sendAll(101, `n1 db ${id}`, [
      'BEGIN => BEGIN',
      'SELECT sold FROM items WHERE id = 7 => 1 row: sold=0',
      'UPDATE items SET sold = 1 WHERE id = 7 => UPDATE 1',
      `INSERT INTO orders VALUES (4${id}, 7) => INSERT 1`,
      'COMMIT => COMMIT',
    ]);
  }
  for (let at = 2; at < 600; at += 50)
    sendAll(at, 'n1 db 3', ['BEGIN => BEGIN', 'DELETE FROM outbox RETURNING id => DELETE 0', 'COMMIT => COMMIT']);
  cite(520, 524, 'c3 n2', 'GET /sales => 200 [{"item":7,"sold":1,"orders":2}]');
}
