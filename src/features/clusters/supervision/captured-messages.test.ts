import { causalOrder } from '../../../../checkers/causal-order/checker.js';
import { runChecker } from '../../../../checkers/verdict/run-checker.js';
import { historyFromEvents, minimalHeader } from '../../../history/io/hand-written.js';
import { captureMessage } from './captured-messages.js';

const DELIVERY = { order: 'causal' as const, messages: ['a.*'], subjects: ['a.*'], deliver: 'handled', id: ['id'] };

function toWire(member: string, isDelivery: boolean, subject: string, text: string, headers: string[] = []) {
  const payload = Buffer.from(text);
  const nats = { isDelivery, subject, replyTo: undefined, status: '', headers, payload, size: payload.length };
  return isDelivery ? { from: 'broker1', to: member, nats } : { from: member, to: 'broker1', nats };
}

/** An ID of digits becomes a number, without being rounded. */
const toJson = (value: object) => JSON.stringify(value).replace(/"id":"(\d+)"/, '"id":$1');

/** Each step of the script is `MEMBER VERB ID [SUBJECT]`. */
function check(script: string, id = DELIVERY.id): string {
  const delivery = { ...DELIVERY, id };
  const bodies = script.split(', ').flatMap((line): object[] => {
    const [member, verb, name, subject = 'a.b'] = line.split(' ');
    if (verb === 'handles') return [{ member, event: { kind: 'handled', id: name, subject } }];
    const message = toWire(member, verb === 'gets', subject, toJson({ id: name, to: 'an account' }));
    const events = [false, true].flatMap((hasArrived) => captureMessage(delivery, message, hasArrived) ?? []);
    return events.map((event) => ({ ...event, captured: true }));
  });
  const events = { handled: { says: 'handled', fields: {} } };
  const spec = { ...minimalHeader().spec, open: true, checks: ['protocol'], members: { count: 3, others: [] } };
  const history = historyFromEvents(
    { host: 'sim', nodes: ['n1', 'n2', 'n3'], spec: { ...spec, events, delivery } },
    bodies.map((body) => ({ v: 'run', k: 'member-event', body: toJson({ ...body, life: 1 }) })),
  );
  const { verdict, violations, why, coverage } = runChecker(causalOrder, history);
  return `${verdict} ${violations[0]?.rule ?? why ?? coverage.warnings}`.trim();
}

const CHAIN = 'n1 sends x, n2 gets x, n2 handles x, n2 sends y';
const BIG = '900719925474099';
const PAIR = 'n1 sends x a.b, n1 sends x a.c, n2 handles x a.b, n2 handles x a.c';

test.each<[string, string, RegExp, string[]]>([
  ['a message that is held back', `${CHAIN}, n3 gets y, n3 gets x, n3 handles x, n3 handles y`, /^pass$/, ['id']],
  ['an effect before its cause', `${CHAIN}, n3 handles y, n3 handles x`, /^fail causal/, ['id']],
  ['a message that is handled twice', `${CHAIN}, n3 gets x, n2 handles x`, /^fail duplicate/, ['id']],
  ['a redelivery that is not tolerated', `${CHAIN}, n2 gets x, n2 handles x`, /^unknown .*message twice/, ['id']],
  ['a message that never arrives', `${CHAIN}, n2 sends z, n3 handles y, n3 handles z`, /^pass$/, ['id']],
  ['a message that is skipped', `${CHAIN}, n3 gets x, n3 handles y`, /^fail causal/, ['id']],
  [
    'IDs of 64 bits',
    `n1 sends ${BIG}2, n1 sends ${BIG}3, n2 handles ${BIG}3, n2 handles ${BIG}2`,
    /^fail fifo/,
    ['id'],
  ],
  ['another subject', 'n1 sends x b.a, n2 handles x', /^unknown no member published on a.\*/, ['id']],
  ['a misspelled ID', CHAIN, /^unknown .*field or header "key"/, ['key']],
  ['an ID that is not unique', PAIR, /^unknown two different messages/, ['id']],
  ['the subject as a part of the ID', PAIR, /^pass$/, ['id', 'subject']],
  ['a silent subscriber', `${PAIR}, n3 gets x`, /^unknown n3 received messages, but never/, ['id', 'subject']],
])('messages from the traffic: %s', (_, script, expected, id) => {
  expect(check(script, id)).toMatch(expected);
});

test('a header identifies a message that is not JSON, and the payload is not recorded', () => {
  const message = toWire('n1', false, 'a.b', 'secret', ['Nats-Msg-Id: 7']);
  expect(captureMessage({ ...DELIVERY, id: ['Nats-Msg-Id'] }, message, false)?.event).toEqual({
    kind: 'send',
    type: 'a.*',
    id: { 'Nats-Msg-Id': '7' },
    digest: expect.stringMatching(/^[\da-f]+$/),
  });
});
