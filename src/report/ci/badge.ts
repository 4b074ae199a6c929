import type { ConformanceRun } from '../conformance.js';
import { escapeXml } from '../escape.js';

const GREEN = '#2f7d32';
const RED = '#b3261e';
/** Approximate width of a character in pixels. */
const CHARACTER_WIDTH = 6.6;

/** Renders an SVG badge with the number of scenarios in which every run came out as expected. */
export function renderBadge(runs: readonly ConformanceRun[]): string {
  const numbers = [...new Set(runs.map(({ number }) => number))];
  const isAsExpected = (number: number) => runs.every((run) => run.number !== number || run.report.asExpected);
  const passed = numbers.filter(isAsExpected).length;
  const name = runs[0]?.report.system ?? 'touchstone';
  const score = `${passed} of ${numbers.length}`;
  const [leftWidth, rightWidth] = [name, score].map((text) => Math.round(text.length * CHARACTER_WIDTH) + 12) as [
    number,
    number,
  ];
  const text = (x: number, label: string) => `<text x="${x}" y="14" text-anchor="middle">${escapeXml(label)}</text>`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${leftWidth + rightWidth}" height="20" role="img" aria-label="${escapeXml(`${name}: ${score}`)}">`,
    `<rect width="${leftWidth}" height="20" fill="#444"/>`,
    `<rect x="${leftWidth}" width="${rightWidth}" height="20" fill="${passed === numbers.length ? GREEN : RED}"/>`,
    `<g fill="#fff" font-family="Verdana,sans-serif" font-size="11">${text(leftWidth / 2, name)}${text(leftWidth + rightWidth / 2, score)}</g>`,
    '</svg>',
    '',
  ].join('\n');
}
