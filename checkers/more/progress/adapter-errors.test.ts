import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { runChecker } from '../../verdict/run-checker.js';
import { progress } from './checker.js';

/** The adapter's error code, or 0 for a result. A request of the harness is a final read. Each takes four seconds. */
type Request = [client: 'c1' | 'harness', member: string, code: number, timedOut?: true];

function check(requests: readonly Request[], hasMembers = true): string {
  const lines = requests.flatMap(([client, member, code, timedOut], i) => {
    const type = code === 0 ? 'read_ok' : 'error';
    const seq = requests.slice(0, i + 1).filter(([, other]) => other === member).length;
    return [
      { v: 'client', k: 'invoke', node: client, body: JSON.stringify({ do: 'read', at: member }) },
      { v: 'relay', k: 'send', node: client, to: member, type: 'read', msgId: i + 1, body: '{}' },
      {
        v: 'relay',
        k: 'send',
        node: member,
        seq,
        to: client,
        type,
        inReplyTo: i + 1,
        body: JSON.stringify({ code, timed_out: timedOut }),
      },
      { v: 'relay', k: 'deliver', node: client, from: member, fromLife: 1, fromSeq: seq },
      { v: 'client', k: code === 0 ? 'ok' : code === 13 ? 'info' : 'fail', node: client, why: `error ${code}` },
    ].map((line, k) => ({ ...line, t: (4 * i + k) * 1e9 }));
  });
  const spec = { ...minimalHeader().spec, ...(hasMembers && { members: { count: 2, others: [] } }) };
  const history = historyFromEvents({ spec, nodes: ['n1', 'n2'], clients: ['c1'] }, [
    ...lines,
    { t: requests.length * 4e9, v: 'run', k: 'done' },
  ] as never);
  const { verdict, why, remedy, coverage } = runChecker(progress, history);
  return [verdict, coverage.counts.answered, why, remedy].filter((part) => part !== undefined).join(' ');
}

const SERVED: Request = ['c1', 'n1', 0];
const atBoth = (client: Request[0], ...codes: number[]) =>
  codes.map((code, i): Request => [client, `n${(i % 2) + 1}`, code]);
const timeouts = (length: number) => Array.from({ length }, (): Request => ['c1', 'n2', 11, true]);

test.each<[string, Request[], RegExp]>([
  ['only errors', atBoth('c1', 11, 11), /^unknown 0 every operation ended with an error or a timeout, last: error 11$/],
  ['only errors in the final reads', [SERVED, ...atBoth('harness', 11, 11)], /^unknown 1 every final read/],
  ['timeouts at every member in the end', [SERVED, ...atBoth('c1', 11, 11, 13)], /^unknown 1 each of the last 3/],
  ['a follower that refuses', [...atBoth('c1', 0, 11), ...atBoth('harness', 0, 11)], /^pass 1$/],
  ['timeouts at one member', [...timeouts(3), SERVED], /^unknown 1 the last 3 requests to n2 timed out, in 12.0 s/],
  ['a few timeouts at one member', [...timeouts(2), SERVED], /^pass 1$/],
  ['timeouts that end', [...timeouts(3), ['c1', 'n2', 0]], /^pass 1$/],
  ['definite errors in the end', [SERVED, ...atBoth('c1', 11, 11, 11)], /^pass 1$/],
  ['errors that are about the data', atBoth('c1', 20, 30), /^pass 2$/],
])('an adapter that answers with %s', (_, requests, expected) => {
  expect(check(requests)).toMatch(expected);
});

test("a node's own errors are replies", () => {
  expect(check(atBoth('c1', 11, 11), false)).toBe('pass 2');
});
