import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { growOnlySet } from '../../../checkers/more/set/checker.js';
import { sampleVerdict } from '../../../test/support/report/sample-report.js';
import type { EventLine } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { historyFromEvents } from '../../history/io/hand-written.js';
import { readLog } from '../../history/logs/read-log.js';
import { renderRunChart } from './run-chart.js';

function importLog(entries: readonly object[]): History {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-chart-'));
  writeFileSync(join(folder, 'log.json'), JSON.stringify(entries));
  const history = readLog(join(folder, 'log.json'));
  rmSync(folder, { recursive: true });
  return history;
}

function add(value: number, second: number, node: string, type = 'ok', latencyMs = 1): object[] {
  const common = { process: value, f: 'add', value };
  return [
    { ...common, type: 'invoke', time: second * 1e9 },
    { ...common, type, node, time: second * 1e9 + latencyMs * 1e6 },
  ];
}

function read(second: number, value: number[]): object[] {
  return ['invoke', 'ok'].map((type) => ({ process: -1, type, f: 'read', value, node: 'n1', time: second * 1e9 }));
}

const nemesis = (f: string, second: number, value?: unknown) => ({
  process: 'nemesis',
  type: 'info',
  f,
  value,
  time: second * 1e9,
});

/** Returns the horizontal positions of the dots of one kind, in thousandths. The first path is the legend's. */
function dotsOf(html: string, style: string): number[] {
  const path = [...html.matchAll(new RegExp(`points ${style}" d="(.*?)"`, 'g'))][1]![1]!;
  return [...path.matchAll(/M([\d.]+)/g)].map(([, x]) => Number(x));
}

test("shades a nemesis's faults at their own times, and marks every lost element where it was acknowledged", () => {
  const lost = [2, 3, 4, 5, 6, 7, 8];
  const history = importLog([
    ...add(1, 0, 'n1'),
    nemesis('kill', 10, { n2: 'killed' }),
    ...lost.flatMap((value) => add(value, value * 10, 'n2')),
    nemesis('start', 90),
    ...read(100, [1]),
  ]);
  const { violations } = growOnlySet.check(history, { consistency: 'strong' });
  const html = renderRunChart(history, [{ ...sampleVerdict('fail'), checker: 'set', violations }], []);
  expect(html).toContain('<title>kill of n2</title><rect x="100" y="28" width="800" height="28"/>');
  expect(html).toContain('7 acknowledged, then lost');
  const crosses = [...html.matchAll(/<svg x="(\d+)%" y="(\d+)"><path class="points lost"/g)];
  expect(crosses.map(([, x, y]) => [Number(x), Number(y) > 28])).toEqual(lost.map((value) => [value * 10, true]));
});

test('bins many operations, but keeps a lone failure and a lone outlier', () => {
  const nth = (i: number) => add(i, i, 'n1', i === 5000 ? 'fail' : 'ok', i === 10_000 ? 900 : 1);
  const history = importLog(Array.from({ length: 20_001 }, (_, i) => nth(i)).flat());
  const html = renderRunChart(history, [], []);
  expect(html).toContain('20,000 ok');
  expect(dotsOf(html, 'ok').length).toBeLessThan(400);
  expect(dotsOf(html, 'fail')).toEqual([250]);
  expect(html).toContain('M500 6h0');
  expect(html).toContain('500 6 20001');
});

test('needs no messages: operations at nodes, a crash and a change of leader are enough', () => {
  const call = (op: number, at: string, k: string): EventLine[] => [
    { v: 'client', k: 'invoke', node: 'c1', life: 1, op, body: JSON.stringify({ do: 'read', at }) },
    { v: 'client', k, node: 'c1', life: 1, op },
  ];
  const history = historyFromEvents({ nodes: ['n1', 'n2', 'n3'], clients: ['c1'] }, [
    ...call(1, 'n1', 'ok'),
    { v: 'run', k: 'crash', node: 'n1', life: 1 },
    { v: 'node', k: 'lead', node: 'n3', life: 1, seq: 1 },
    ...call(2, 'n1', 'fail'),
  ]);
  const html = renderRunChart(history, [], []);
  expect([...html.matchAll(/<b style[^>]*>(.*?)</g)].map(([, name]) => name)).toEqual(['n1', 'n2', 'n3']);
  expect(html).toMatch(/<title>n1 down<\/title><rect x="\d+" y="0" width="\d+" height="28"/);
  expect(html).toMatch(/y="62"><path class="points role"/);
  expect(html).toMatch(/1 ok.*1 failed.*becomes leader/);
  expect(html).not.toMatch(/NaN|Infinity|undefined/);
});

test('shortens the wait for a late final read, but not the gaps between evenly spread operations', () => {
  const adds = Array.from({ length: 20 }, (_, i) => add(i, i, 'n1')).flat();
  const late = renderRunChart(importLog([...adds, ...read(1000, [])]), [], []);
  expect(dotsOf(late, 'ok').slice(-3)).toEqual([909.5, 960, 1000]);
  expect(late).toContain('<title>idle from 19 s to 1,000 s</title>');
  expect([...late.matchAll(/>([\d,]+) s<\/text>/g)].map(([, label]) => label).slice(-2)).toEqual(['18', '1,000']);
  expect(renderRunChart(importLog([...adds, ...read(25, [])]), [], [])).not.toContain('idle');
});

test('keeps the names of nodes and faults as text', () => {
  const html = renderRunChart(
    importLog([nemesis('<img>', 0, '"><img>'), ...add(1, 1, '"><img>'), ...read(2, [1])]),
    [],
    [],
  );
  expect(html).toContain('&lt;img&gt;');
  expect(html).not.toContain('<img');
});
