import { formatThousands, pluralize } from '../../support/text/pluralize.js';
import type { ReportOutcome } from '../outcome.js';
import { type OverviewEntry, type OverviewRow, overviewGroupKey } from './overview-entry.js';
import type { FailedRequirement } from './requirement-list.js';

/** The content of a page about many runs. */
export interface Overview {
  kind: ReportOutcome['kind'];
  headline: string;
  /** What was tested, for the browser's tab. */
  subject?: string | undefined;
  /** The lines below the headline. The first is the most prominent. */
  notes: readonly string[];
  requirements?: readonly FailedRequirement[];
  fix?: OverviewFix | undefined;
  /** HTML about the progress of a search. */
  chart?: string | undefined;
  groups: readonly OverviewGroup[];
}

/** What to fix next. */
export interface OverviewFix {
  /** The violated rule. */
  cause?: string | undefined;
  row?: OverviewRow | undefined;
  /** Lines as the terminal prints them, such as a shrunk scenario. */
  text?: string | undefined;
}

/** Runs that ended in the same way. */
export interface OverviewGroup {
  kind: ReportOutcome['kind'];
  /** The violated rule or other cause. Undefined if the kind says it all. */
  cause: string | undefined;
  /** How often it happened, such as `3 runs`. */
  count: string;
  /** Whether the scenarios expect this result. */
  asExpected: boolean;
  rows: readonly OverviewRow[];
  /** The smallest scenario that fails in this way, as the terminal prints it. */
  shrunk?: string | undefined;
  /** A line below the rows. */
  note?: string | undefined;
}

/** The order of the groups, after unexpected results have been put first. */
const KIND_ORDER: readonly ReportOutcome['kind'][] = ['fail', 'missed', 'broken', 'unreadable', 'unknown', 'pass'];

/** Groups runs by outcome and first violated rule, with the most frequent rule first. `noun` names what is counted. */
export function groupOverviewEntries(entries: readonly OverviewEntry[], noun: string): Overview {
  const byKey = new Map<string, OverviewEntry[]>();
  for (const entry of entries) {
    const key = overviewGroupKey(entry);
    if (!byKey.has(key)) byKey.set(key, []);
    byKey.get(key)!.push(entry);
  }
  const groups = [...byKey.values()]
    .map((rows): OverviewGroup => {
      const { kind, rule, asExpected } = rows[0]!;
      return { kind, cause: rule, count: pluralize(rows.length, noun), asExpected, rows };
    })
    .sort(
      (a, b) =>
        Number(a.asExpected) - Number(b.asExpected) ||
        KIND_ORDER.indexOf(a.kind) - KIND_ORDER.indexOf(b.kind) ||
        b.rows.length - a.rows.length,
    );
  const passed = entries.filter(({ kind }) => kind === 'pass').length;
  const expected = entries.filter(({ kind, asExpected }) => asExpected && kind !== 'pass').length;
  const expectation = expected === 1 ? 'its scenario expects' : 'their scenarios expect';
  const [worst] = groups;
  const suffix = expected > 0 && worst?.asExpected === true ? ', all as expected' : '';
  return {
    kind: worst === undefined ? 'unknown' : worst.asExpected ? 'pass' : worst.kind,
    headline: `${formatThousands(passed)} of ${formatThousands(entries.length)} passed${suffix}`,
    notes: expected === 0 ? [] : [`${pluralize(expected, noun)} did not pass, as ${expectation}.`],
    groups,
  };
}
