import * as fc from 'fast-check';
import type { TrafficExchange } from '../../../history/exchange.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import { parsePostgresql } from '../../clusters/traffic/postgresql/dialect.js';
import { matchesExchange } from '../../clusters/traffic/protocols.js';
import { findWireSteps, type WireStep } from '../model/wire-steps.js';
import { chooseSteps } from '../plan/choose-steps.js';
import { findHoldPoints } from '../suite/pair-holds.js';

type Sent = Partial<TrafficExchange> & { start: number };
const MS = 1e6;
const END_MS = 20_000;

function sql(ms: number, request: string, more: Partial<TrafficExchange> = {}): Sent {
  const { fields, role } = parsePostgresql(request);
  return { protocol: 'postgresql', request, ...fields, ...(role && { role }), start: ms * MS, ...more };
}

function redis(ms: number, label: string, more: Partial<TrafficExchange> = {}): Sent {
  return {
    protocol: 'redis',
    to: 'cache1',
    request: label,
    message: label,
    label,
    role: 'write',
    start: ms * MS,
    ...more,
  };
}

const inTurn = (ms: number, requests: string[]) => requests.map((request, i) => sql(ms + 2 * i, request));
const every = (periodMs: number, firstMs: number, send: (ms: number) => Sent | Sent[]) =>
  Array.from({ length: Math.ceil((END_MS - firstMs) / periodMs) }, (_, i) => send(firstMs + i * periodMs)).flat();

function createTraffic(sent: Sent[]) {
  const usual = { connection: 1, from: 'n1', to: 'db1', reply: 'ok', outcome: 'ok' };
  const exchanges = sent
    .map((one) => ({ ...usual, arrival: one.start + MS / 4, replied: one.start + MS / 2, end: one.start + MS, ...one }))
    .sort((a, b) => a.start - b.start) as TrafficExchange[];
  return { exchanges, start: 0, end: END_MS * MS };
}

/** `requestsMs` are the times at which the operation is requested. */
function findSteps(sent: Sent[], idle: Sent[] = [], requestsMs = [0]): WireStep[] {
  const windows = requestsMs.map((ms, i) => ({
    operation: 'order',
    from: ms * MS,
    to: (requestsMs[i + 1] ?? Infinity) * MS,
  }));
  const connections = ['db1', 'cache1'].map((server) => ['n1', server] as const);
  const groupOf = (member: string) => (member === 'n1' ? undefined : member.slice(0, -1));
  return findWireSteps({ ...createTraffic(sent), windows, connections }, createTraffic(idle), groupOf);
}

const listFaults = (steps: WireStep[]) =>
  steps.flatMap(({ faults }) =>
    faults.flatMap(({ kind, title, toFaultEntry }) => (kind === 'restart' ? [] : { title, ...toFaultEntry() })),
  );
const listLags = (steps: WireStep[]) => steps.map(({ lagMs }) => lagMs);

describe('idle traffic', () => {
  const poll = (ms: number, count = 0) => [
    sql(ms, 'BEGIN'),
    sql(ms + 2, 'DELETE FROM jobs', { reply: `DELETE ${count}` }),
    sql(ms + 30, 'COMMIT'),
  ];

  test('injects faults at the poll that finds work, and at its COMMIT', () => {
    const polls = every(1000, 500, (ms) => poll(ms, Number(ms === 1500)));
    expect(listFaults(findSteps(polls, every(1000, 500, poll)))).toMatchObject([
      { title: 'crash of n1 after DELETE jobs and before COMMIT', when: { message: 'DELETE FROM jobs', nth: 2 } },
      { title: 'lost reply of db1 to DELETE jobs', to: 'n1', only: { message: 'DELETE FROM jobs' }, nth: 2 },
      { title: 'crash of n1 after COMMIT', when: { message: 'COMMIT', nth: 2 } },
      { title: 'lost reply of db1 to COMMIT' },
    ]);
  });

  test('what a poller always does is a step when it follows work', () => {
    const round = (ms: number, reply = 'nil') => [redis(ms, 'LPOP jobs', { reply }), redis(ms + 2, 'INCR cursor')];
    const rounds = every(1000, 500, (ms) => round(ms, ms === 1500 ? 'job' : 'nil'));
    expect(listLags(findSteps(rounds, every(1000, 500, round)))).toEqual([1500, 1502]);
  });

  test('what a member did while it started is a step later', () => {
    expect(listLags(findSteps([redis(100, 'INCR n'), redis(5000, 'INCR n')], [redis(100, 'INCR n')]))).toEqual([5000]);
  });

  test('a slow request is a step if idle members get its reply at once', () => {
    const ticks = every(1000, 900, (ms) => sql(ms, 'UPDATE t SET n = 1'));
    expect(listLags(findSteps([sql(10, 'UPDATE t SET n = 2', { replied: 700 * MS }), ...ticks], ticks))).toEqual([10]);
  });

  test('a request with a text of its own is a step, even in the rhythm of a timer', () => {
    const log = (ms: number, kind = 'tick') => sql(ms, `INSERT INTO log VALUES ('${kind}', ${ms})`);
    const ticks = every(1000, 20, log);
    expect(listLags(findSteps([log(19, 'paid'), ...ticks], ticks))).toContain(19);
  });

  test('a timer that coincides with a step is none', () => {
    const ticks = every(900, 12, (ms) => redis(ms, 'INCR heartbeats'));
    expect(listLags(findSteps([sql(10, 'DELETE FROM a'), ...ticks], ticks))).toEqual([10]);
  });

  test('a job is leased from the poll that takes it for good until its last step', () => {
    const polls = every(1000, 500, (ms) => poll(ms, Number(ms === 1500)));
    const listLeased = (workMs: number) => {
      const work = [redis(workMs, 'INCR paid', { connection: 2 }), redis(workMs + 2, 'SADD done', { connection: 2 })];
      return findSteps([...polls, ...work], every(1000, 500, poll)).flatMap(({ isLeased, label }) =>
        isLeased ? label : [],
      );
    };
    expect([listLeased(1540), listLeased(1510)]).toEqual([['COMMIT', 'INCR paid'], []]);
  });

  test('a poll is no step because it is late, has random pauses, or still sees a change', () => {
    const read = (ms: number, reply = 'none') => sql(ms, 'SELECT * FROM jobs', { reply });
    expect(findSteps(every(1300, 500, read), every(1000, 500, read))).toEqual([]);
    const jitter = (step: number) => every(1000, 0, (ms) => read(ms + (((ms / 1000) * step) % 400)));
    expect(findSteps(jitter(150), jitter(170))).toEqual([]);
    const changed = every(1000, 500, (ms) => read(ms, ms > 1000 ? 'some' : 'none'));
    expect(listLags(findSteps(changed, every(1000, 500, read)))).toEqual([1500]);
  });
});

test('injects the faults of a blocking read when its reply is sent', () => {
  const waiting = {
    connection: 2,
    outcome: 'unanswered',
    reply: undefined,
    replied: undefined,
    end: undefined,
  } as never;
  const pop = (ms: number, repliedMs: number) =>
    redis(ms, 'BRPOP jobs', { connection: 2, reply: 'job', replied: repliedMs * MS });
  const sent = [
    pop(-50, 11),
    redis(10, 'LPUSH jobs'),
    pop(13, 2011),
    redis(2010, 'LPUSH jobs'),
    redis(2013, 'BRPOP jobs', waiting),
  ];
  const steps = findSteps(sent, [redis(-50, 'BRPOP jobs', waiting)], [0, 2000]);
  expect(listLags(steps)).toEqual([10, 11, 10, 11]);
  expect(listFaults(chooseSteps(steps).chosen).slice(2)).toMatchObject([
    { title: 'crash of n1 after BRPOP jobs returns', at: '11.000001ms' },
    { title: 'lost reply of cache1 to BRPOP jobs', nth: 1 },
  ]);
});

test('crashes the receiver of a delivery, and ignores replication', () => {
  const [delivery] = listFaults(findSteps([sql(0, 'NOTIFY', { from: 'db1', to: 'n1' })]));
  expect(delivery.title).toBe('crash of n1 at NOTIFY');
  expect(findSteps([sql(0, 'COPY t FROM STDIN', { from: 'db2' })])).toEqual([]);
});

test('selects each exchange of an unknown protocol by time, under a title of its own', () => {
  const sent = Array.from({ length: 10 }, (_, i): Sent => ({ protocol: 'tcp', request: '12 bytes', start: i * MS }));
  const faults = listFaults(chooseSteps(findSteps(sent)).chosen);
  expect([new Set(faults.map(({ title }) => title)).size, faults.every((one) => 'at' in one)]).toEqual([20, true]);
});

test('the same COMMIT after other writes is another step', () => {
  const paths = ['a', 'b'].flatMap((table, i) => inTurn(1000 * i, ['BEGIN', `DELETE FROM ${table}`, 'COMMIT']));
  const { chosen } = chooseSteps(findSteps(paths, [], [0, 1000]));
  expect(chosen.map(({ label }) => label)).toEqual(['BEGIN', 'DELETE a', 'COMMIT', 'DELETE b', 'COMMIT']);
});

test('thins out only a real loop, keeps its last iteration, and names the rest', () => {
  const send = (values: unknown[]) =>
    findSteps(
      inTurn(
        0,
        values.map((value) => `INSERT INTO log VALUES ('${value}')`),
      ),
    );
  const loop = send([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(chooseSteps(loop)).toMatchObject({
    total: 10,
    chosen: [1, 2, 3, 10].map((ordinal) => ({ ordinal })),
    omissions: ['6 steps in the middle of loops (--max-steps 10 tries all): in order, INSERT log #4 to #9.'],
  });
  expect(chooseSteps(loop, 10).omissions).toEqual([]);
  expect(chooseSteps(send([...'abcdefg', 'step1', 'step2', 'step3', 'step4', 'step5'])).omissions).toEqual([]);
});

test("a library's bookkeeping does not use up the limit", () => {
  const bookkeeping = [...'abcdefgh'].flatMap((key, i) => [
    redis(10 * i, 'MULTI', { role: 'transaction', transaction: 'begin', connection: 2 }),
    redis(10 * i + 1, `SADD ${key}`, { connection: 2 }),
    redis(10 * i + 2, 'EXEC', { role: 'transaction', transaction: 'end', connection: 2 }),
  ]);
  const steps = findSteps([...bookkeeping, ...inTurn(100, ['SELECT * FROM a', 'DELETE FROM a', 'DELETE FROM b'])]);
  expect(chooseSteps(steps, 4)).toMatchObject({
    total: 11,
    chosen: ['EXEC', 'EXEC', 'DELETE a', 'DELETE b'].map((label) => ({ label })),
    omissions: ['7 steps beyond the limit of 4 (--max-steps 11 tries all): in order, EXEC #3 to #8, SELECT a.'],
  });
});

describe('holds', () => {
  function traceRequest(sent: Sent[], latencyMs = 20) {
    return { steps: findSteps(sent), latencyMs, trace: { ...createTraffic(sent), connections: [] } };
  }
  const request = (...statements: string[]) => traceRequest(inTurn(0, statements));
  const listHolds = (...pair: Parameters<typeof findHoldPoints>) =>
    findHoldPoints(...pair).map(({ step }) => step.label);
  const update = request('BEGIN', 'SELECT * FROM a', 'SELECT * FROM b', 'UPDATE a SET n = 1', 'COMMIT');

  test('lie between the statements that conflict with the other request', () => {
    expect(listHolds(update, update)).toEqual(['UPDATE a', 'COMMIT']);
    expect(listHolds(update, request('SELECT * FROM a'))).toEqual(['COMMIT']);
    expect(listHolds(update, request('SELECT * FROM b', 'DELETE FROM c'))).toEqual([]);
    expect(listHolds(update, request('CALL pay()'))).toEqual(['SELECT b', 'UPDATE a', 'COMMIT']);
    expect(listHolds(request('SELECT * FROM a', 'SELECT * FROM a'), update)).toEqual(['SELECT a']);
  });

  test('outlast the background work of the other request', () => {
    expect(findHoldPoints(update, update)[0]).toMatchObject({ after: '7ms', fault: { hold: '140ms' } });
    expect(findHoldPoints(update, traceRequest([sql(300, 'DELETE FROM a')]))[0].fault).toMatchObject({
      delay: '700ms',
    });
  });
});

describe('generated services', () => {
  /** Few enough to repeat. A timer sends some of them too. */
  const STATEMENTS = [
    "INSERT INTO log VALUES ('a', ?)",
    "INSERT INTO log VALUES ('b', ?)",
    'UPDATE t SET n = ?',
    'SELECT * FROM t WHERE id = ?',
    'CALL debit(?)',
    'undecoded',
  ];
  const statement = fc.constantFrom(...STATEMENTS);
  const block = fc.record({
    body: fc.array(statement, { minLength: 1, maxLength: 3 }),
    turns: fc.constantFrom(1, 1, 1, 2, 5, 9),
    pauseMs: fc.constantFrom(0, 0, 20, 60),
  });
  const timer = fc.record({ statement, periodMs: fc.constantFrom(1000, 3000, 7000) });
  const service = fc.record({
    blocks: fc.array(block, { minLength: 1, maxLength: 12 }),
    timers: fc.uniqueArray(timer, { maxLength: 3, selector: ({ statement }) => statement.slice(0, 6) }),
    limit: fc.option(fc.integer({ min: 1, max: 30 }), { nil: undefined }),
  });
  const send = (ms: number, text: string, value: number): Sent =>
    text === 'undecoded'
      ? { protocol: 'tcp', request: '9 bytes', start: ms * MS }
      : sql(ms, text.replace('?', `${value}`));

  /** Returns the exchange at which the simulator would fire a crash. */
  function findHit({ at, when }: { at?: string; when?: { message: string; nth: number } }, all: TrafficExchange[]) {
    if (when === undefined) return all.findLast(({ start }) => start < parseDuration(at!)!);
    return all.filter((one) => matchesExchange(when.message, one))[when.nth - 1];
  }

  function isListed({ label, ordinal }: WireStep, omissions: string[]): boolean {
    const items = omissions.flatMap((sentence) => sentence.slice(0, -1).split(', ').slice(1));
    return items.some((item) => {
      const [, name, first = '1', last = first] = /^(.*?)(?: #(\d+))?(?: to #(\d+))?$/.exec(item)!;
      return name === label && Number(first) <= ordinal && ordinal <= Number(last);
    });
  }

  test('have their true total, and each step gets a fault or is listed', async () => {
    const check = fc.property(service, ({ blocks, timers, limit }) => {
      const program = blocks
        .flatMap(({ body, turns, pauseMs }) =>
          Array.from({ length: turns }, (_, turn) =>
            body.map((text, i) => ({ text, turn, gapMs: 2 + (turn + i ? 0 : pauseMs) })),
          ).flat(),
        )
        .slice(0, 30);
      const serve = (startMs: number) => {
        let ms = startMs;
        return program.map(({ text, turn, gapMs }) => send((ms += gapMs), text, startMs + turn));
      };
      // No tick coincides with a step, because it would then count as one.
      const idle = timers.flatMap(({ statement, periodMs }, i) =>
        every(periodMs, 900 + 10 * i, (ms) => send(ms, statement, ms)),
      );
      const truth = serve(0);
      const again = serve(4000);
      const sent = [...truth, ...again, ...idle];
      const found = findSteps(sent, idle, [0, 4000]);
      const { total, chosen, omissions } = chooseSteps(found, limit);
      expect([total, listLags(found)]).toEqual([program.length, [...truth, ...truth].map(({ start }) => start / MS)]);
      const { exchanges } = createTraffic(sent);
      const hits = chosen.map(({ faults }) => findHit(faults[0].toFaultEntry(), exchanges)!.start % (4000 * MS));
      const tried = truth.map(({ start }) => hits.includes(start));
      expect(found.slice(0, total).map((step) => !isListed(step, omissions))).toEqual(tried);
      if (limit === undefined) expect([tried[0], tried.at(-1)]).toEqual([true, true]);
      else expect(chosen).toHaveLength(Math.min(limit, total));
    });
    await fc.assert(check, { seed: 1, numRuns: 250 });
  });
});
