import { readFileSync } from 'node:fs';
import type { FailedRequirement } from '../../report/html/requirement-list.js';
import type { RequirementResult } from '../../report/requirements.js';
import { listMarkdownSpans, type MarkdownSpan } from '../../support/text/markdown-spans.js';

/** Returns the requirements that are broken or suspected, each with its paragraph of the specification. */
export function readFailedRequirements(results: readonly RequirementResult[]): FailedRequirement[] {
  const spansByFile = new Map<string, MarkdownSpan[]>();
  return results
    .filter(({ failedIn }) => failedIn !== undefined)
    .map((result) => {
      const file = result.link.slice(0, result.link.lastIndexOf('#'));
      const spans = spansByFile.getOrInsertComputed(file, () => readSpans(file));
      return { ...result, paragraph: spans.find(({ attributes }) => attributes.id === result.name)?.paragraph };
    });
}

function readSpans(file: string): MarkdownSpan[] {
  try {
    return listMarkdownSpans(readFileSync(file, 'utf8').replace(/\r\n?/g, '\n'));
  } catch {
    // The file has gone since the suite began. The page still has the sentence.
    return [];
  }
}
