import { escapeXml } from '../../report/escape.js';
import { pluralize } from '../../support/text/pluralize.js';
import { type ConformanceSummary, type SkipReason, seedsOfScenario } from './summary.js';

const GREEN = '#2f7d32';
const GRAY = '#6b6f76';
const RED = '#b3261e';
/** Approximate width of a character in pixels. */
const CHARACTER_WIDTH = 6.6;

/**
 * Renders an SVG badge with the number of scenarios that passed. It is green only if all scenarios passed that the host
 * can run, apart from those of optional features that the node does not implement, and those with a warning. `rest` is what else keeps the suite from passing.
 */
export function renderBadge(summary: ConformanceSummary, rest?: 'search failed' | 'undecided'): string {
  const { system: name, notRun } = summary;
  const { passed, started, warned = 0 } = summary.scenarios;
  const isRequired = (reason: SkipReason) => reason !== 'simulation-only' && reason !== 'unsupported-feature';
  const skipped = notRun.filter(
    ({ scenario, reason, runs }) => isRequired(reason) && runs === seedsOfScenario(summary, scenario),
  ).length;
  const score = `${passed} of ${started}${warned === 0 ? '' : `, ${pluralize(warned, 'warning')}`}${skipped === 0 ? '' : `, ${skipped} not run`}${rest === undefined ? '' : `, ${rest}`}`;
  const isIncomplete = skipped > 0 || rest === 'undecided' || summary.derived?.hasUnknownSteps;
  const color = passed + warned < started || rest === 'search failed' ? RED : isIncomplete ? GRAY : GREEN;
  const [leftWidth, rightWidth] = [name, score].map((text) => Math.round(text.length * CHARACTER_WIDTH) + 12) as [
    number,
    number,
  ];
  const text = (x: number, label: string) => `<text x="${x}" y="14" text-anchor="middle">${escapeXml(label)}</text>`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${leftWidth + rightWidth}" height="20" role="img" aria-label="${escapeXml(`${name}: ${score}`)}">`,
    `<rect width="${leftWidth}" height="20" fill="#444"/>`,
    `<rect x="${leftWidth}" width="${rightWidth}" height="20" fill="${color}"/>`,
    `<g fill="#fff" font-family="Verdana,sans-serif" font-size="11">${text(leftWidth / 2, name)}${text(leftWidth + rightWidth / 2, score)}</g>`,
    '</svg>',
    '',
  ].join('\n');
}
