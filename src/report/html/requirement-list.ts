import { pluralize } from '../../support/text/pluralize.js';
import { escapeXml, escapeXmlData } from '../escape.js';
import type { RequirementResult } from '../requirements.js';

/** A requirement that is broken or suspected. */
export interface FailedRequirement extends RequirementResult {
  /** The paragraph of the specification that has its sentence. The page quotes it, because a link would not survive an upload. */
  paragraph: string | undefined;
}

/** The others are folded, so that the run to fix next stays near the top. */
const MAX_OPEN_REQUIREMENTS = 3;

const SECTIONS = [
  { level: 'must', id: 'requirements', heading: 'Broken requirements' },
  { level: 'should', id: 'requirement-warnings', heading: 'Warnings, which do not affect the exit code' },
] as const;

/** Renders a section for each level that has failed requirements. `linkOf` returns the URL of a scenario's run. */
export function renderRequirementSections(
  failed: readonly FailedRequirement[],
  linkOf: (scenario: string, why: string) => string | undefined,
): { id: string; heading: string; count: number; html: string }[] {
  return SECTIONS.flatMap(({ level, id, heading }) => {
    const items = failed
      .filter((one) => one.level === level)
      .sort((a, b) => Number(a.status === 'suspected') - Number(b.status === 'suspected'))
      .map((one) => renderRequirement(one, linkOf));
    if (items.length === 0) return [];
    const count = items.length;
    const folded = items.length > MAX_OPEN_REQUIREMENTS + 1 ? items.splice(MAX_OPEN_REQUIREMENTS) : [];
    const more = `<details class="more"><summary>${folded.length} more</summary>${folded.join('\n')}</details>`;
    const content = `${items.join('\n')}${folded.length === 0 ? '' : more}`;
    return {
      id,
      heading,
      count,
      html: `<section id="${id}" class="requirements"><h2>${heading}</h2>${content}</section>`,
    };
  });
}

/** Escapes a sentence, and sets what it has between backticks as code. */
export function renderWithCode(text: string): string {
  return escapeXml(text).replace(/(?<!`)(`+)(?!`)(.+?)(?<!`)\1(?!`)/g, '<code>$2</code>');
}

function renderRequirement(
  { name, status, sentence, link, paragraph, why = '', failedIn = [] }: FailedRequirement,
  linkOf: (scenario: string, why: string) => string | undefined,
): string {
  const [first, ...others] = failedIn.map((scenario) => {
    const url = linkOf(scenario, why);
    return url === undefined ? escapeXml(scenario) : `<a href="${escapeXmlData(url)}">${escapeXml(scenario)}</a>`;
  });
  return [
    `<div class="requirement"><p><b>${escapeXml(name)}</b>${status === 'suspected' ? ' (suspected)' : ''}: ${renderWithCode(sentence)}</p>`,
    `<p>In ${first}, ${escapeXml(why)}</p>`,
    `<details><summary>${escapeXml(link)}${others.length === 0 ? '' : `, and ${pluralize(others.length, 'other scenario')}`}</summary>`,
    `<blockquote>${renderWithCode(paragraph ?? sentence)}</blockquote>`,
    others.length === 0 ? '' : `<p>Also in ${others.join(', ')}.</p>`,
    '</details></div>',
  ].join('');
}
