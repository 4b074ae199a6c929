import type { TracedRun } from '../../../src/features/services/model/traced-run.js';
import { ADAPTER_NAME } from '../../../src/history/event.js';
import type { TrafficExchange } from '../../../src/history/exchange.js';
import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';
import { parseDuration } from '../../../src/hosts/node-api/duration.js';
import { createEventQueue } from '../../../src/hosts/sim/event-queue.js';
import { createRunHeader } from '../../../src/run/header.js';
import type { Scenario } from '../../../src/scenario/scenario.js';

/**
 * Traces the scripts of a derived suite on members that share one Redis, without any process. Of a scenario's faults, it knows the
 * crash and the hold at a command.
 */

/** Yields a command such as `GET lock` and gets its reply, or yields a pause in ms. It may return an HTTP status. */
// biome-ignore lint/suspicious/noConfusingVoidType: only `void` lets a task end without a `return`.
export type RedisTask = Generator<string | number, number | void, string>;

/** The operations by name. A member runs `restart` when it comes back after a crash. */
export type RedisService = Record<string, () => RedisTask>;

interface ScriptEntry {
  wait?: string;
  together?: ScriptEntry[];
  after?: string;
  client: string;
  at: string;
  do: string;
}

interface CommandFault {
  when: { message: string; from: string; nth: number };
  crash?: string | string[];
  hold?: string;
}

const MS = 1e6;
const STORE = 'store1';
const DOWNTIME = 1000 * MS;

export function traceRedisService(service: RedisService, scenario: Scenario): TracedRun {
  const { steps, faults = [] } = scenario.source as { steps: ScriptEntry[]; faults?: CommandFault[] };
  const { now, schedule, step } = createEventQueue();
  const after = (ns: number, action: () => void) => schedule(now() + ns, action);
  const keys = new Set<string>();
  const exchanges: TrafficExchange[] = [];
  const events: HandWrittenEvent[] = [];
  const countEvents = (client: string, kind: string) =>
    events.filter(({ node, k }) => node === client && k === kind).length;

  function send(from: string, to: string, message: string, fields: Partial<TrafficExchange>): TrafficExchange {
    const connection = exchanges.length;
    const sent = { protocol: 'redis', connection, from, to, start: now(), outcome: 'ok', role: 'write' } as const;
    exchanges.push({ ...sent, request: message, message, label: message, ...fields });
    return exchanges[connection];
  }

  function execute(verb: string, key: string): string {
    if (verb === 'GET') return keys.has(key) ? '1' : 'nil';
    if (verb === 'DEL') return String(Number(keys.delete(key)));
    keys.add(key);
    return 'OK';
  }

  /** `done` gets no status if the member has crashed. */
  function resume(member: string, task: RedisTask, reply: string, done: (status?: number) => void): void {
    const next = task.next(reply);
    if (next.done) return done(next.value ?? 200);
    if (typeof next.value === 'number') return void after(next.value * MS, () => resume(member, task, '', done));
    const [verb, key] = next.value.split(' ');
    const exchange = send(member, STORE, next.value, { role: verb === 'GET' ? 'read' : 'write', resources: [key] });
    const nth = exchanges.filter(({ from, message }) => from === member && message === next.value).length;
    const fault = faults.find(({ when }) => when.from === member && when.message === next.value && when.nth === nth);
    after(MS + (parseDuration(fault?.hold) ?? 0), () => {
      const result = execute(verb, key);
      Object.assign(exchange, { reply: result, arrival: now(), replied: now(), end: now() + MS });
      if (fault?.crash === undefined) return void after(2 * MS, () => resume(member, task, result, done));
      for (const [i, victim] of [fault.crash].flat().entries())
        if (service.restart) after(DOWNTIME + i * MS, () => resume(victim, service.restart(), '', () => {}));
      done();
    });
  }

  function request({ client, at, do: name }: ScriptEntry, done: () => void): void {
    const who = { v: 'client', node: client, life: 1 + countEvents(client, 'info') } as const;
    events.push({ ...who, t: now(), k: 'invoke', body: JSON.stringify({ do: name }) });
    const call = send(ADAPTER_NAME, at, `POST /${name}`, { protocol: 'http', arrival: now() });
    resume(at, service[name](), '', (status) => {
      Object.assign(call, { reply: `${status}`, replied: now(), end: now(), outcome: status === 200 ? 'ok' : 'error' });
      if (status === undefined) events.push({ ...who, t: now(), k: 'info', why: 'connection reset' });
      else events.push({ ...who, t: now(), k: 'ok', body: JSON.stringify({ status }) });
      done();
    });
  }

  for (const entry of steps) {
    const parts = entry.together ?? [entry];
    let pending = parts.length;
    const finish = () => void pending--;
    for (const part of parts)
      after(parseDuration(part.wait ?? part.after) ?? 0, () => (part.wait ? finish() : request(part, finish)));
    while (pending > 0) step();
  }
  const header = createRunHeader(scenario, scenario.definition, { run: 'fake', host: 'sim', identities: 'enforced' });
  return {
    log: historyFromEvents(header, events),
    traffic: { exchanges, omitted: 0 },
    window: { start: 0, end: now() },
    connections: exchanges.map(({ from, to }) => [from, to] as const),
  };
}
