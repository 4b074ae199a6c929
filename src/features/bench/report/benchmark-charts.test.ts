import { renderBenchmarkCharts } from './benchmark-charts.js';

const IDLE = { ok: 0, failed: 0, p50Ms: null, p99Ms: null, maxMs: null };

/** Three seconds after a warm-up of one. The plot is 1000 wide, so a second is 250. */
const SERIES = [
  { startMs: 1000, endMs: 2000, ok: 100, failed: 0, p50Ms: 1, p99Ms: 10, maxMs: 100 },
  { startMs: 2000, endMs: 3000, ...IDLE },
  { startMs: 3000, endMs: 4000, ok: 50, failed: 25, p50Ms: 10, p99Ms: 100, maxMs: 100 },
];

/** Returns the path of a line. The first match is the sample in the legend. */
const pathOf = (html: string, style: string) =>
  [...html.matchAll(new RegExp(`series ${style}" d="(.*?)"`, 'g'))][1]?.[1];

test('draws rates on a linear axis and latencies on a logarithmic one, with a gap where nothing ended', () => {
  // The plot spans y from 6 to 194.
  const html = renderBenchmarkCharts(SERIES, [], { targetTps: 80 });
  expect(pathOf(html, 'ok')).toBe('M250 6H500L500 194H750L750 100H1000');
  expect(pathOf(html, 'failed')).toMatch(/L750 147H1000$/);
  expect(pathOf(html, 'target')).toMatch(/^M250 44H/);
  expect(pathOf(html, 'p50')).toBe('M250 194H500M750 100H1000');
  expect(pathOf(html, 'p99')).toBe('M250 100H500M750 6H1000');
});

test('marks the warm-up and faults, and escapes their labels', () => {
  const html = renderBenchmarkCharts(SERIES, [{ label: '<b>crash</b>', startMs: 2000, endMs: 9000 }]);
  expect(html).toContain('warm-up (not measured)</title><rect x="0" y="0" width="250"');
  expect(html).toContain('&lt;b&gt;crash&lt;/b&gt;</title><rect x="500" y="0" width="500"');
  expect(html).not.toContain('<b>crash');
  expect(pathOf(html, 'target')).toBeUndefined();
});

test('says how many labels did not fit', () => {
  const faults = Array.from({ length: 8 }, () => ({ label: 'loss', startMs: 2000 }));
  expect(renderBenchmarkCharts(SERIES, faults)).toContain('no room above for 2');
});

test('handles runs in which nothing ended or nothing took time', () => {
  expect(renderBenchmarkCharts([], [])).toContain('No operations were measured.');
  for (const figures of [IDLE, { ok: 1, failed: 0, p50Ms: 0, p99Ms: 0, maxMs: 0 }])
    expect(renderBenchmarkCharts([{ startMs: 0, endMs: 1, ...figures }], [])).not.toMatch(/NaN|Infinity|warm-up/);
});
