import { ruleOfFinding } from '../../../checkers/base/finding-id.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { truncateText } from '../../support/text/format-text.js';
import { formatThousands } from '../../support/text/pluralize.js';
import { escapeXml, escapeXmlData } from '../escape.js';
import { OUTCOME_LABELS } from '../outcome.js';
import { renderHtmlDocument } from './document.js';
import type { OverviewRow } from './overview-entry.js';
import type { Overview, OverviewFix, OverviewGroup } from './overview-groups.js';
import { renderRequirementSections, renderWithCode } from './requirement-list.js';
import { COPY_SCRIPT, renderRerunCommand } from './rerun-command.js';

/** The other rows of a group are folded, so that a frequent failure does not bury a rare one. */
const MAX_OPEN_ROWS = 10;
const MAX_SENTENCE_LENGTH = 500;

/** Renders a page that lists many runs by cause. `summary` is HTML about all runs together. */
export function renderOverviewPage(overview: Overview, summary = ''): string {
  const { kind, headline, subject, notes, requirements = [], fix, chart = '', groups } = overview;
  const rows = groups.flatMap((group) => group.rows);
  const ids = assignRowIds(rows);
  const failed = renderRequirementSections(requirements, (name, why) => {
    const seeds = rows.filter(({ scenario }) => scenario === name);
    // Unexpected results come first, so the first seed has failed too.
    const row = seeds.find(({ sentence }) => sentence === why) ?? seeds.at(0);
    return row && (row.link ?? `#${ids.get(row)}`);
  });
  const contents = [
    ...failed.map(({ id, heading, count }) => `<li><a href="#${id}">${heading} <small>${count}</small></a></li>`),
    ...groups.map(renderContentsItem),
  ];
  const sections = groups.map((group, index) => renderGroup(group, index, ids));
  // The summary says what was not tested. That qualifies a pass, but matters less than a failure.
  if (summary !== '') sections.splice(kind === 'pass' ? 0 : sections.length, 0, `<section>${summary}</section>`);
  const parts = [
    `<style>${OVERVIEW_CSS}</style>`,
    `<header class="${kind}"><div class="top"><p class="verdict">${escapeXml(headline)}</p>`,
    `<p>${escapeXml(notes[0] ?? '')}</p></div></header><main class="overview">`,
    failed[0]?.html ?? '',
    fix === undefined ? '' : renderFix(fix),
    ...failed.slice(1).map(({ html }) => html),
    ...notes.slice(1).map((note) => `<p class="where">${escapeXml(note)}</p>`),
    chart,
    renderWarningLinks(rows),
    contents.length < 3 && failed.length === 0 ? '' : `<ul class="contents">${contents.join('\n')}</ul>`,
    ...sections,
    '</main>',
  ];
  return renderHtmlDocument(subject === undefined ? headline : `${headline}: ${subject}`, parts, COPY_SCRIPT);
}

/** Returns the ID of the first row that links to a page. It is the page's name, which the page knows before the overview exists. */
export function rowIdOfPage(url: string): string {
  return url.replace(/^.*\/|\.html(#.*)?$/g, '');
}

function assignRowIds(rows: readonly OverviewRow[]): Map<OverviewRow, string> {
  const used = new Set<string>();
  return new Map(
    rows.map((row, index) => {
      const id = row.link === undefined || used.has(rowIdOfPage(row.link)) ? `row-${index + 1}` : rowIdOfPage(row.link);
      used.add(id);
      return [row, id];
    }),
  );
}

/** Adds a link back to the overview at the top of a run's page. */
export function linkToOverview(page: string, link: string): string {
  return page.replace(
    '<div class="top">',
    (tag) => `${tag}<a class="button" href="${escapeXmlData(link)}">← Overview</a>`,
  );
}

/** A run with a warning may have passed, so its row is folded. */
function renderWarningLinks(rows: readonly OverviewRow[]): string {
  const items = rows.flatMap(({ title, link, warnings = [] }) =>
    warnings.map(({ topic, brief }) => {
      const name = link ? `<a href="${escapeXmlData(link)}#${topic.id}">${escapeXml(title)}</a>` : escapeXml(title);
      return { ...topic, html: `<li>${name}<br><small>${escapeXml(brief)}</small></li>` };
    }),
  );
  return Array.from(
    Map.groupBy(items, ({ id }) => id),
    ([id, group]) =>
      `<section id="${id}"><h2>${escapeXml(group[0].title)}</h2><ul>${group.map(({ html }) => html).join('\n')}</ul></section>`,
  ).join('\n');
}

function renderFix({ cause, row, text }: OverviewFix): string {
  const run = row && [
    `<p class="because">${escapeXml(truncateText(firstLineOf(row.sentence), MAX_SENTENCE_LENGTH))}</p>`,
    `<p class="where">${escapeXml([row.title, row.origin].filter(Boolean).join(', '))}</p>`,
    renderRerunCommand(row.rerun),
  ];
  return [
    '<section class="fix">',
    // Without a run, the text is the terminal's conclusion, which has its own lead-in.
    row === undefined ? '' : `<h2>Fix next <small>${escapeXml(cause ?? '')}</small></h2>`,
    row?.link === undefined ? '' : `<a class="button primary" href="${escapeXmlData(row.link)}">Open the report</a>`,
    ...(run ?? []),
    text === undefined ? '' : `<pre>${escapeXml(text)}</pre>`,
    '</section>',
  ].join('\n');
}

function renderContentsItem(group: OverviewGroup, index: number): string {
  return `<li><a href="#g${index + 1}">${renderGroupTitle(group)}</a></li>`;
}

function renderGroupTitle({ kind, cause, count, asExpected }: OverviewGroup): string {
  const isExpectedFailure = asExpected && kind !== 'pass';
  const label = `<b class="outcome ${isExpectedFailure ? 'expected' : kind}">${OUTCOME_LABELS[kind]}</b>`;
  return `${label} ${escapeXml(cause ?? '')} <small>${escapeXml(count)}${isExpectedFailure ? ', as expected' : ''}</small>`;
}

function renderGroup(group: OverviewGroup, index: number, ids: ReadonlyMap<OverviewRow, string>): string {
  const rows = group.rows.map((row) => renderRow(row, ids.get(row)!));
  const isPass = group.kind === 'pass';
  const folded = isPass ? rows.splice(0) : rows.length > MAX_OPEN_ROWS + 1 ? rows.splice(MAX_OPEN_ROWS) : [];
  const description = describeRule(group.cause);
  return [
    `<section class="group" id="g${index + 1}"><h2>${renderGroupTitle(group)}</h2>`,
    description === undefined ? '' : `<p class="rule">Rule: ${renderWithCode(description)}</p>`,
    group.shrunk === undefined ? '' : `<pre>${escapeXml(group.shrunk)}</pre>`,
    ...rows,
    folded.length === 0
      ? ''
      : `<details class="more"><summary>${formatThousands(folded.length)} ${isPass ? 'passed' : 'more'}</summary>${folded.join('\n')}</details>`,
    group.note === undefined ? '' : `<p class="rule">${escapeXml(group.note)}</p>`,
    '</section>',
  ].join('\n');
}

/** Returns undefined unless `cause` is a rule of a built-in checker. */
function describeRule(cause = ''): string | undefined {
  const [checker = '', rule = ''] = ruleOfFinding(cause).split('/');
  return CHECKERS[checker]?.rules?.[rule]?.says;
}

function renderRow(
  { title, origin, sentence, rerun, otherRules = [], link, details = '' }: OverviewRow,
  id: string,
): string {
  const name = link === undefined ? escapeXml(title) : `<a href="${escapeXmlData(link)}">${escapeXml(title)}</a>`;
  // The lines after the first are a program's output, such as a stack trace.
  const shown = truncateText(firstLineOf(sentence), MAX_SENTENCE_LENGTH);
  const also = otherRules.length === 0 ? '' : `<small>Also violates ${escapeXml(otherRules.join(', '))}</small>`;
  return [
    `<details class="run" id="${id}"><summary><div>${name}<small>${escapeXml(origin)}</small></div>`,
    `<div>${escapeXml(shown)}${also}</div></summary>`,
    shown === sentence ? '' : `<pre>${escapeXml(sentence)}</pre>`,
    `${renderRerunCommand(rerun)}${details}</details>`,
  ].join('');
}

const OVERVIEW_CSS = `
.overview { max-width: 90rem; margin: 0 auto; } .overview > .where { margin: .1rem 0; font-size: 13px; overflow-wrap: anywhere; }
.fix { position: relative; margin: 1rem 0; padding: .8rem 1rem; border: 1px solid var(--line); border-left: 4px solid var(--bad); border-radius: 6px; } .fix p { margin: .3rem 0; overflow-wrap: anywhere; }
.fix h2 small { margin-left: .4rem; font-size: 14px; font-weight: 400; } .fix pre { margin: .5rem 0 0; padding: .5rem .7rem; border-radius: 4px; background: var(--panel); }
.fix pre, .group > pre { max-height: 24rem; overflow: auto; white-space: pre; }
.overview > section:not([class]) > section:first-child, .overview > section:not([class]):first-child { margin-top: 0; border: 0; }
.progress { margin-top: 1rem; padding: 0; border: 0; } .progress .rule { font-size: 13px; }
@media (min-width: 50rem) { .fix > .button { position: absolute; top: .7rem; right: 1rem; } }
.contents { margin: 1rem 0 0; padding: 0; list-style: none; overflow-wrap: anywhere; } .contents small { white-space: nowrap; }
.contents a { color: inherit; text-decoration: none; } .contents a:hover { text-decoration: underline; }
.outcome { color: var(--bad); } .outcome.pass { color: var(--good); } .outcome.unknown { color: var(--open); } .outcome.expected { color: var(--faint); }
.group { margin-top: 1.6rem; padding: 0; border: 0; } .group > h2 { padding: .3rem .6rem; border-radius: 4px; background: var(--panel); font-size: 1rem; } .group > h2 small { font-weight: 400; white-space: nowrap; }
.group > .rule, .group > pre { margin: .3rem .6rem; font-size: 14px; }
.run { padding: .4rem 0; border-top: 0; border-bottom: 1px solid var(--line); } .run > p, .run > pre { margin: .5rem 0 0 1.6rem; } .run > section { margin: 1rem 0 .5rem 1.6rem; }
.run > summary { position: relative; display: grid; gap: .2rem 1.5rem; padding-left: 1.6rem; font-size: 15px; line-height: 1.35; }
.run > summary::before { content: "▸"; position: absolute; left: .6rem; color: var(--faint); } .run[open] > summary::before { content: "▾"; }
.run { scroll-margin-top: 30vh; } .run:target > summary { background: var(--past-tint); } .run > summary small { display: block; }
.more { border: 0; padding: 0; } .more > summary { padding: .4rem .6rem; color: var(--past); }
@media (min-width: 50rem) { .run > summary { grid-template-columns: minmax(0, 1fr) minmax(0, 2fr); } }
@media (max-width: 40rem) { .run > p, .run > pre, .run > section { margin-left: 0; } }
`;

/** Further lines are a program's output, such as a stack trace. */
function firstLineOf(text: string): string {
  return text.split('\n', 1)[0]!;
}
