import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { stableLatencies } from './stable-latency.js';

function operation(ms: number, request: object, result: object = {}): EventLine[] {
  const event = (k: string, body: object) => ({ v: 'client', k, node: 'c1', t: ms * 1e6, body: JSON.stringify(body) });
  return [event('invoke', request), event('ok', result)] as EventLine[];
}

const add = (ms: number, element: number) => operation(ms, { do: 'add', element });
const read = (ms: number, ...value: number[]) => operation(ms, { do: 'read' }, { value });

test('measures until the last read that lacks an element, and leaves out lost and invented ones', () => {
  const events = [add(100, 1), read(200, 1), add(210, 2), add(220, 3), read(300, 2, 3), read(400, 1, 2, 9)];
  const history = historyFromEvents({ clients: ['c1'], host: 'sim' }, events.flat());
  expect(stableLatencies(history)?.sort()).toEqual([0, 200]);
});

test("an element that one client's final read lacks is lost, even if the last read has it", () => {
  const byOther = read(9000, 1).map((event) => ({ ...event, node: 'c2' }));
  const events = [add(100, 1), add(200, 2), byOther, read(9100, 1, 2)];
  expect(stableLatencies(historyFromEvents({ clients: ['c1', 'c2'], host: 'sim' }, events.flat()))).toEqual([0]);
});
