import { findSection, type Report, type ReportSection } from '../../../report/report.js';

interface FindingSection extends ReportSection {
  name: 'finding';
  /** The scenario that repeats one trial of the report's file, to confirm its finding. */
  confirmingFile?: string;
}

/** `findings` are those of this run and of the one that it confirms. See `listDataFindings`. */
export function createFindingSection(findings: readonly string[], confirmingFile?: string): FindingSection {
  return {
    name: 'finding',
    ...(findings.length > 0 && { findings }),
    ...(confirmingFile !== undefined && { confirmingFile, isRepeatable: true }),
  };
}

/** Returns undefined unless a run of its own has confirmed the report's finding. */
export function confirmingFileOf(report: Report): string | undefined {
  return findSection<FindingSection>(report, 'finding')?.confirmingFile;
}
