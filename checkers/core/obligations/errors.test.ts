import { HTTP_STATUS, THROWN } from '../../../src/history/event.js';
import type { SystemSpec } from '../../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { operationClassesOf } from '../../analysis/operation-classes.js';
import { concludeRun } from './conclude.js';
import { isBlocking } from './obligation.js';

type Reply = Record<string, unknown>;

/** Returns a history in which two members take turns to get 60 purchases. */
function createPurchases(replyTo: (n: number) => Reply, errorClasses: SystemSpec['errorClasses'] = {}) {
  const events = Array.from({ length: 60 }, (_, n): HandWrittenEvent[] => {
    const [at, client, reply] = [`n${1 + (n % 2)}`, `c${n + 1}`, { type: 'buy_ok', ...replyTo(n) }];
    const { type, [HTTP_STATUS]: _status, ...result } = reply as Reply;
    return [
      { v: 'client', k: 'invoke', node: client, body: JSON.stringify({ do: 'buy', at }) },
      { v: 'relay', k: 'send', node: client, to: at, type: 'buy', msgId: 1, body: '{"type":"buy"}' },
      { v: 'relay', k: 'deliver', node: at, from: client, fromSeq: 1 },
      { v: 'relay', k: 'send', node: at, to: client, type: reply.type, inReplyTo: 1, body: JSON.stringify(reply) },
      { v: 'relay', k: 'deliver', node: client, from: at, fromSeq: 1 + Math.floor(n / 2) },
      { v: 'client', k: type === 'error' ? 'info' : 'ok', node: client, body: JSON.stringify(result) },
    ];
  });
  const spec = { ...minimalHeader().spec, open: true, members: { count: 2, others: [] }, errorClasses };
  const history = historyFromEvents({ host: 'sim', scenario: {}, workloadRevision: 6, spec }, [
    ...events.flat(),
    { v: 'run', k: 'healed' },
  ]);
  return { ...history, header: { ...history.header, custom: Object({ checkers: [] }) } };
}

const returned = (status: number) => ({ message: 'no', [HTTP_STATUS]: status });
const thrown = (status: number) => ({
  type: 'error',
  code: 13,
  text: 'read only replica',
  [THROWN]: 'error',
  [HTTP_STATUS]: status,
});
const atN2 = (reply: Reply) => (n: number) => (n % 2 === 1 ? reply : {});
const everyThird = (reply: Reply) => (n: number) => (n % 3 === 2 ? reply : {});

test.each([
  [{ status: 302 }, 'acknowledged'],
  [{ status: 409 }, 'refused'],
  [{ status: 500 }, 'unknown'],
  [returned(401), 'refused'],
  [thrown(409), 'refused'],
  [thrown(307), 'redirected'],
])('%j is %s', (reply, expected) => expect(operationClassesOf(createPurchases(() => reply))[0].class).toBe(expected));

test.each<[string, (n: number) => Reply, string[], SystemSpec['errorClasses']?]>([
  ['every request gets 401', () => returned(401), ['"buy" is accepted']],
  ['its operation declares that', () => returned(401), [], { buy: { 401: 'refused' } }],
  ['n2 throttles every request', atN2(returned(429)), ['n2 answers']],
  ['n2 fails every request', atN2(thrown(500)), ['n2 answers']],
  ['that is a declared redirect', atN2(thrown(500)), [], { '*': { 'read-only': 'redirect' } }],
  ['some requests get 500', everyThird({ status: 500 }), ['no request ends with an exception']],
  ['some are sold out', everyThird(thrown(409)), []],
  ['some are shed', everyThird(thrown(503)), []],
  ['some are throttled', everyThird(returned(429)), []],
])('what stays open if %s', (_, replyTo, open, ...[errorClasses]) => {
  const { obligations } = concludeRun([], [], createPurchases(replyTo, errorClasses));
  const blocking = obligations.filter((one) => isBlocking(one) && (one.kind === 'serving' || one.kind === 'effect'));
  expect(blocking.map(({ what }) => what)).toEqual(open);
});
