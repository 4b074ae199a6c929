import assert from 'node:assert';
import { HTTP_STATUS, THROWN } from '../../../src/history/event.js';
import type { SystemSpec } from '../../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { isBlocking } from '../../base/obligation.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { adaptCustomChecker, type CustomChecker } from '../custom-checker.js';
import type { Rules } from '../rules/types.js';
import { createCheckerRequest, runCheckers } from '../run-checkers.js';
import { concludeRun } from './conclude.js';

type Reply = Record<string, unknown>;

/** Returns a history in which two members take turns to get 60 purchases. */
function createPurchases(
  replyTo: (n: number) => Reply,
  errorClasses: SystemSpec['errorClasses'] = {},
  nameOf = (_: number) => 'buy',
) {
  const events = Array.from({ length: 60 }, (_, n): HandWrittenEvent[] => {
    const at = `n${1 + (n % 2)}`;
    const client = `c${n + 1}`;
    const reply = { type: 'buy_ok', ...replyTo(n) };
    const { type, [HTTP_STATUS]: _status, ...result } = reply as Reply;
    return [
      { v: 'client', k: 'invoke', node: client, body: JSON.stringify({ do: nameOf(n), at }) },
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
  text: 'ask elsewhere',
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
  ['that is a declared redirect', atN2(thrown(500)), [], { '*': { elsewhere: 'redirect' } }],
  ['some requests get 500', everyThird({ status: 500 }), ['no request ends with an exception']],
  ['some are sold out', everyThird(thrown(409)), []],
  ['some are shed', everyThird(thrown(503)), []],
  ['some are throttled', everyThird(returned(429)), []],
  ['the adapter knows that a 500 had no effect', everyThird({ type: 'error', code: 11, [HTTP_STATUS]: 500 }), []],
])('what stays open if %s', (_, replyTo, open, ...[errorClasses]) => {
  const { obligations } = concludeRun([], [], createPurchases(replyTo, errorClasses));
  const blocking = obligations.filter((one) => isBlocking(one) && (one.kind === 'serving' || one.kind === 'effect'));
  expect(blocking.map(({ what }) => what)).toEqual(open);
});

test.each([
  ['this instance is read-only', true],
  ["READONLY You can't write against a read only replica.", true],
  ['cannot execute INSERT in a read-only transaction', true],
  ['NotWritablePrimary', true],
  ['MOVED 3999 10.0.0.2:6379', true],
  ['n2 is a standby', true],
  ['ErrWrongGroup', true],
  ['EROFS: read-only file system', false],
  ['ActiveRecord::ReadOnlyRecord: Item is marked as readonly', false],
  ['attempt to write a readonly database', false],
  ["Cannot assign to read only property 'x'", false],
  ['main thread only', false],
  ['moved 3 items', false],
])('whether "%s" is a redirect by default: %s', (text, isRedirect) => {
  const [found] = operationClassesOf(createPurchases(() => ({ ...thrown(500), text })));
  expect(found.class === 'redirected').toBe(isRedirect);
});

/** Returns what stays open if every third request is a `reset` that gets `refusal`, and the others get `other`. */
function listOpen(checks: Rules | CustomChecker, refusal: Reply, other: Reply = { status: 200 }): string[] {
  const isReset = (n: number) => n % 3 === 2;
  const history = createPurchases(
    (n) => (isReset(n) ? refusal : other),
    {},
    (n) => (isReset(n) ? 'reset' : 'buy'),
  );
  const requests = [createCheckerRequest(adaptCustomChecker(checks, 'checks.ts'))];
  const verdicts = runCheckers(history, requests);
  expect(verdicts[0].violations).toEqual([]);
  const { obligations } = concludeRun(verdicts, requests, history);
  return obligations
    .filter((one) => isBlocking(one) && ['serving', 'effect'].includes(one.kind))
    .map(({ what }) => what);
}

type Always = NonNullable<Rules['always']>[string];

const DENIED = { denied: true, [HTTP_STATUS]: 403 };
const FORBIDDEN = { status: 403, body: { message: 'no token' } };

/** Limits a rule to the resets. */
function forResets(check: Always): Rules {
  const reset: Always = (operation, ...lists) => void (operation.type === 'reset' && check(operation, ...lists));
  return { always: { reset, buy: ({ type, result }) => assert(type !== 'buy' || result.status > 0) } };
}

describe('an operation that is always refused', () => {
  test.each<[string, Reply, Always]>([
    ['a flag', DENIED, ({ result }) => assert(result.denied)],
    ['a flag, with a matcher', DENIED, ({ result }) => expect(result).toEqual({ denied: true })],
    ['a flag, by failing', DENIED, ({ result }) => void (result.denied || assert.fail())],
    ['the status', FORBIDDEN, ({ result }) => assert.equal(result.status, 403)],
    ['that it was no success', FORBIDDEN, ({ result }) => assert.notEqual(result.status, 204)],
    ['the message', FORBIDDEN, ({ result }) => assert.match(result.body.message, /token/)],
    ['that a field is absent', FORBIDDEN, ({ result }) => assert(!result.body.token)],
    ['that it is justified', DENIED, ({ result, args }) => void (result.denied && assert(!args.token))],
    ['a 405', { denied: true, [HTTP_STATUS]: 405 }, ({ result }) => assert(result.denied)],
    ['a 501', { denied: true, [HTTP_STATUS]: 501 }, ({ result }) => assert(result.denied)],
  ])('passes if a rule asserts %s', (_, refusal, rule) => expect(listOpen(forResets(rule), refusal)).toEqual([]));

  test.each<[string, Reply, Always]>([
    ['ignores the result', DENIED, ({ args }) => assert(!args.token)],
    ['only reads it', DENIED, ({ result }) => void (result.denied || assert.equal(result.count, 0))],
    ['accepts a success too', FORBIDDEN, ({ result }) => assert(result.status < 500)],
    ['checks only its form', DENIED, ({ result }) => assert.equal(typeof result.denied, 'boolean')],
    ['is about successes', FORBIDDEN, ({ result }) => assert(result.status !== 200 || result.body.count === 0)],
    ['is about fields that it lacks', FORBIDDEN, ({ result }) => assert(!result.body.done || result.body.count === 0)],
  ])('stays open if a rule %s', (_, refusal, rule) =>
    expect(listOpen(forResets(rule), refusal)).toEqual(['"reset" is accepted']),
  );

  test('stays open if the service refuses everything', () => {
    const rules: Rules = { always: { denied: ({ result }) => assert(result.denied) } };
    expect(listOpen(rules, DENIED, DENIED)).toEqual(['"buy" is accepted', '"reset" is accepted']);
  });

  test.each([
    ['denied', []],
    ['type', ['"reset" is accepted']],
  ])('under a checker that requires the field "%s" to be truthy, leaves %j open', (field, open) => {
    const checker: CustomChecker = {
      name: 'own',
      says: 'resets are denied',
      rules: { allowed: { says: 'no reset is allowed', kind: 'safety' } },
      needs: { operations: 'an operation' },
      check(history) {
        const { end, args, result } = clientOperationsOf(history);
        const isAllowed = (i: number) => args(i).do === 'reset' && !Object({ type: 'reset', ...result(i) })[field];
        const events = [...end.keys()].filter(isAllowed).map((i) => end[i]);
        return {
          violations: events.map((row) => ({ rule: 'allowed', summary: 'allowed.', events: [row] })),
          counts: { operations: end.length },
        };
      },
    };
    expect(listOpen(checker, DENIED)).toEqual(open);
  });
});
