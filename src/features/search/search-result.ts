import { parseFindingId } from '../../../checkers/base/finding-id.js';
import type { SearchSummary } from '../../api/search-summary.js';
import { summarizeOutcome } from '../../api/search-summary.js';
import { escapeTerminal } from '../../report/escape.js';
import type { TextLayout } from '../../report/terminal/layout.js';
import type { Exploration } from './explore/exploration.js';
import { formatExploreWarnings } from './session/explore-report.js';
import type { ShrunkFile } from './shrink/scenario-file.js';

/** Summarizes a search from its exit code. */
export function summarizeSearch(
  code: number,
  files: readonly ShrunkFile[],
  formatReport: (layout: TextLayout) => string,
  exploration: Exploration | undefined,
): SearchSummary {
  return { ...summarizeOutcome(code, formatReport), ...summarizeFindings(files, exploration) };
}

export function summarizeFindings(
  files: readonly ShrunkFile[],
  exploration: Exploration | undefined,
): Pick<SearchSummary, 'notes' | 'shrunk' | 'notShrunk'> {
  return {
    notes: exploration === undefined ? [] : formatExploreWarnings(exploration).map((note) => escapeTerminal(note)),
    shrunk: files.flatMap((file) => {
      if ('problem' in file) return [];
      const { operations, faults, summary, timedOut } = file.shrunk;
      return [
        {
          ...parseFindingId(file.rule),
          path: file.path,
          ...(file.kept && { kept: file.kept }),
          operations,
          faults,
          summary,
          timedOut,
        },
      ];
    }),
    notShrunk: files.filter((file) => 'problem' in file).map((file) => ({ ...file, ...parseFindingId(file.rule) })),
  };
}
