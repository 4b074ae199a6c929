/**
 * A requirement is a marked sentence of a specification, and is written nowhere else:
 *
 *     <span id="unknown-type" class="must" data-rules="protocol/died">A node must reply to ...</span>
 *
 * Scenarios name the requirements that they test. CONTRIBUTING.md describes the attributes.
 */

import type { Requirement } from '../../history/requirement.js';
import { getOrCreate } from '../../support/collections.js';
import { readSpecFile } from './spec-file.js';
import type { System } from './system.js';

const NODE_PROTOCOL = 'specs/README.md';

const requirementsByBank = new Map<string, Requirement[]>();

/** Returns a system's requirements in the order of its specifications, after those of the node protocol. Only banks have any. */
export function requirementsOf({ specifications }: Pick<System, 'specifications'>): readonly Requirement[] {
  if (specifications === undefined) return [];
  const bank = specifications.at(-1)!;
  return getOrCreate(requirementsByBank, bank, () => [
    ...parseRequirements(readSpecFile(NODE_PROTOCOL), NODE_PROTOCOL, bank, bank),
    ...specifications.flatMap((owner) => {
      const file = `specs/${owner}/README.md`;
      return parseRequirements(readSpecFile(file), file, bank, owner);
    }),
  ]);
}

/** Returns the requirements in a Markdown text that apply to `system`. One without `data-systems` applies to `owner`. */
function parseRequirements(text: string, file: string, system: string, owner: string): Requirement[] {
  return [...text.matchAll(/<span\s([^>]*)>(.*?)<\/span>/gs)].flatMap(([, attributeText, markdown]) => {
    const pairs = [...attributeText.matchAll(/([\w-]+)="([^"]*)"/g)].map(([, key, value]) => [key, value]);
    const attributes: Record<string, string | undefined> = Object.fromEntries(pairs);
    const words = (key: string) => attributes[key]?.split(/\s+/);
    if (!(words('data-systems') ?? [owner]).includes(system)) return [];
    const { id: name, class: level, 'data-transport': transport, 'data-untested': whyUntested } = attributes;
    if (name === undefined || (level !== 'must' && level !== 'should'))
      throw new Error(`${file}: a requirement needs an id, and the class must or should: <span ${attributeText}>`);
    return {
      name,
      level,
      sentence: toPlainText(markdown),
      link: `${file}#${name}`,
      rules: words('data-rules') ?? [],
      ...(transport !== undefined && { transport }),
      ...(whyUntested !== undefined && { whyUntested: toPlainText(whyUntested) }),
    };
  });
}

function toPlainText(markdown: string): string {
  const withoutLinks = markdown.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1');
  return withoutLinks.replaceAll('**', '').replace(/\s+/g, ' ').trim();
}
