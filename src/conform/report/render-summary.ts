import { DERIVED_PREFIX } from '../../app/run/conformance-run.js';
import { escapeMarkdown } from '../../report/ci/tables.js';
import { escapeTerminal, escapeXml } from '../../report/escape.js';
import { type TextLayout, wrapText } from '../../report/terminal/layout.js';
import { pluralize } from '../../support/text/pluralize.js';
import { countRequirements, listRequirementSections, listUntestedRequirements } from './render-requirements.js';
import {
  type ConformanceSummary,
  type SkipReason,
  type SummaryAdditions,
  type SummarySection,
  seedsOfScenario,
  type UntestedItem,
} from './summary.js';

// All formats print the same sentences, so that none of them can claim more than another.

export function formatSummaryText(summary: ConformanceSummary, layout: TextLayout, added?: SummaryAdditions): string {
  const lines = listSections(summary, added, !layout.isVerbose).flatMap(({ heading, items }) => [
    ...(added ? [''] : []),
    ...wrapText('', 0, `${heading}:`, layout),
    ...items.flatMap(({ text, code, lines = [] }) => [
      ...wrapText('- ', 2, text, layout),
      ...(code ? [code] : lines).map((line) => `  ${escapeTerminal(line)}`),
    ]),
  ]);
  return `${[...wrapText('', 0, describeScope(summary, added), layout), ...lines].join('\n')}\n`;
}

export function renderSummaryMarkdown(summary: ConformanceSummary, added?: SummaryAdditions): string {
  const lines = listSections(summary, added).flatMap(({ heading, items }) => [
    `\n${escapeMarkdown(heading)}:\n`,
    ...items.flatMap(({ text, code, lines = [] }) => [
      `- ${escapeMarkdown(code ? `${text} ${code}` : text)}`,
      ...lines.map((line) => `  - ${escapeMarkdown(line)}`),
    ]),
  ]);
  return `${[escapeMarkdown(describeScope(summary, added)), ...lines].join('\n')}\n`;
}

/** It lacks the failed requirements, which the page lists itself, with links to their runs. */
export function renderSummaryHtml(summary: ConformanceSummary, added?: SummaryAdditions): string {
  const sections = listOtherSections(summary, added, false).map(({ heading, items, link }) => {
    const list = items.map(({ text, code, lines }) => {
      const name = code ? ` <code>${escapeXml(code)}</code>` : '';
      const quoted = lines ? `<pre>${lines.map(escapeXml).join('\n')}</pre>` : '';
      return `<li>${escapeXml(text)}${name}${quoted}</li>`;
    });
    const more = link ? `<p><a href="#${link.id}">${escapeXml(link.text)}</a></p>` : '';
    return `<h2>${escapeXml(heading)}</h2><ul>${list.join('\n')}</ul>${more}`;
  });
  return `<p>${escapeXml(describeScope(summary, added))}</p>${sections.join('')}`;
}

function listSections(
  summary: ConformanceSummary,
  added: SummaryAdditions | undefined,
  isAbridged = false,
): SummarySection[] {
  return [
    ...listRequirementSections(summary.requirements ?? [], isAbridged),
    ...listOtherSections(summary, added, isAbridged),
  ];
}

function listOtherSections(
  summary: ConformanceSummary,
  added: SummaryAdditions | undefined,
  isAbridged: boolean,
): SummarySection[] {
  return [
    ...(added?.sections ?? []),
    ...(summary.exits ? [{ heading: 'Exits', items: summary.exits.map((text) => ({ text })) }] : []),
    ...(summary.elections ? [{ heading: 'Elections', items: summary.elections.map((text) => ({ text })) }] : []),
    { heading: 'Not tested', items: listUntested(summary, added, isAbridged).map((text) => ({ text })) },
  ];
}

function describeScope(
  { system, host, scenarios: { total, started, passed, warned }, requirements, schedules, derived }: ConformanceSummary,
  added: SummaryAdditions | undefined,
): string {
  const tried =
    schedules === 0 ? 'No run completed' : `${pluralize(schedules, 'schedule')} tried, one per completed run`;
  const steps = derived?.steps
    ? ` Tried a fault at ${derived.steps.tried} of ${pluralize(derived.steps.total, 'step')} that the operations cause.`
    : '';
  const others = added?.isWholeSuite && schedules > 0 ? '' : ` ${tried}.${steps}`;
  const warnings = warned ? `, and ${warned} gave a warning` : '';
  const tested = requirements ? ` ${countRequirements(requirements)}` : '';
  return `${added?.lead ?? ''}Ran ${started} of ${pluralize(total, 'scenario')} of ${system}${host === 'sim' ? ' in simulation' : ''}; ${passed} passed${warnings}.${tested}${others}${added?.extent ?? ''}`;
}

const USER_NODES = {
  all: [],
  first: ['Your program as any node but the first: --mix runs the reference implementation as the others.'],
  none: ['Your node: without --node, every node is the reference implementation.'],
};

/** Each phrase follows the word "scenarios". */
export const SKIP_REASONS: Readonly<Record<SkipReason, string>> = {
  interrupted: 'not run because of the interrupt',
  'fail-fast': 'not run because of --fail-fast',
  'not-started': 'not run because the members do not start',
  'not-serving': 'not run because the nodes serve no request',
  undecidable: 'that could not decide some check, unlike other scenarios',
  flood: 'not run because the traffic exceeded a limit',
  hang: 'not run because a program hung',
  'not-simulable': 'not run because a program cannot be simulated',
  nondeterministic: 'not run because a program is not deterministic',
  workers: 'not run because the workers did not finish the job',
  first: 'not run because of --first',
  only: 'not run because of --only',
  'last-failed': 'not run because of --last-failed',
  for: 'not run because of --for',
  'untolerated-fault': 'with a fault that the system does not tolerate',
  'unsupported-fault': 'with a fault that this broker does not support',
  'unsupported-feature': 'not supported by your program',
  'simulation-only': 'that can run only in simulation (--sim)',
  'broker-only': 'that can run only on a broker',
};

const NOT_SIMULATED =
  'Real time and a real broker: simulated handlers take no time, and the transport is simulated. Run without --sim too.';

export function describeUnsupportedFeature(feature: string): string {
  return `The optional feature ${feature}: not supported (init_ok does not list it under "features").`;
}

function listUntested(summary: ConformanceSummary, added: SummaryAdditions | undefined, isAbridged: boolean): string[] {
  const { seeds, notRun, incomplete, ineffectiveFaults, schedules, derived } = summary;
  const share = (runs: number, planned = seeds) => (runs === planned ? '' : ` (${runs} of ${planned} seeds)`);
  const listScenarios = (entries: readonly { scenario: string; runs: number }[], what: string) => {
    const names = abridgeNames(
      entries.map(({ scenario, runs }) => `${scenario}${share(runs, seedsOfScenario(summary, scenario))}`),
      isAbridged ? MAX_NAMES : Infinity,
    );
    return entries.length === 0 ? [] : [`${pluralize(entries.length, 'scenario')} ${what}: ${names}.`];
  };
  const scenarios = [
    ...USER_NODES[summary.userNodes],
    ...(summary.notSupported ?? []).map(describeUnsupportedFeature),
    ...listScenarios(incomplete, 'that did not complete'),
    ...Object.entries(SKIP_REASONS).flatMap(([reason, what]) =>
      listScenarios(
        notRun.filter((entry) => entry.reason === reason),
        what,
      ),
    ),
  ];
  if (schedules === 0) return [...scenarios, 'No guarantee or check was confirmed, because no run completed.'];
  const fewer = derived && derived.seeds !== seeds ? `, or ${derived.seeds} if it is derived` : '';
  const details = summary.oneSeed ? ', or 1 if it tests details' : '';
  return [
    ...scenarios,
    ...listUntestedRequirements(summary.requirements ?? [], isAbridged),
    ...(added?.untested ?? []),
    ...(summary.edgeOmissions ?? []),
    ...(derived?.omissions ?? []),
    ...ineffectiveFaults.map(
      ({ scenario, fault, fired, runs }) =>
        `In ${scenario}, ${fault} ${fired ? 'affected no message' : 'never fired'}${share(runs)}.`,
    ),
    ...summary.untestedGuarantees.map((item) => describeUntested(`The guarantee that ${item.name}`, item)),
    ...groupByReason(summary.untestedChecks).map((item) => describeUntested(item.name, item)),
    ...(summary.host === 'sim' && !added?.isWholeSuite
      ? [derived ? 'Real time and a real network. Run without --sim too.' : NOT_SIMULATED]
      : []),
    `Other schedules: each scenario got ${pluralize(seeds, 'seed')}${fewer}${details}, and a rare race may need more (--seeds).`,
  ];
}

/** Merges items with the same reason. A node without local events leaves many rules unchecked for one reason. */
function groupByReason(items: readonly UntestedItem[]): UntestedItem[] {
  const groups = new Map<string, UntestedItem>();
  for (const item of items) {
    const key = `${item.status} ${item.why}`;
    const earlier = groups.get(key);
    groups.set(key, earlier === undefined ? item : { ...item, name: `${earlier.name}, ${item.name}` });
  }
  return [...groups.values()];
}

function describeUntested(subject: string, { status, why }: UntestedItem): string {
  return `${subject}: ${status === 'not-exercised' ? 'never exercised' : 'could not be checked'} (${why}).`;
}

const MAX_DERIVED_NAMES = 4;
/** In a terminal, unless `--verbose` is given. */
const MAX_NAMES = 10;

/** Lists at most `max` names of scenarios, and only the first few derived ones, which are many and long. */
function abridgeNames(names: readonly string[], max: number): string {
  const hidden = names.filter((name) => name.startsWith(DERIVED_PREFIX)).slice(MAX_DERIVED_NAMES);
  const shown = names.filter((name) => !hidden.includes(name)).slice(0, max);
  return shown.length === names.length
    ? shown.join(', ')
    : `${shown.join(', ')} and ${names.length - shown.length} more`;
}
