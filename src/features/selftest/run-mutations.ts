import type { Verdict } from '../../../checkers/base/verdict.js';
import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import type { CheckRequest, SystemSpec } from '../../history/header.js';
import type { History } from '../../history/history.js';
import { parseHistory } from '../../history/io/read.js';
import { keyedRandom } from '../../hosts/node-api/random.js';
import { createHistoryEditor } from './history-editor.js';
import { buildHistoryIndex, type HistoryIndex } from './history-index.js';
import { HISTORY_MUTATIONS, type HistoryMutationName, SPEC_SECTION_BY_RULE } from './mutations/catalog.js';
import { CLOCK_MUTATIONS } from './mutations/clocks.js';
import { CLUSTER_MUTATIONS } from './mutations/clusters.js';
import { CRITICAL_SECTION_MUTATIONS } from './mutations/critical-sections.js';
import { INVARIANT_MUTATIONS } from './mutations/invariants.js';
import { LEDGER_MUTATIONS } from './mutations/ledgers.js';
import { MIGRATION_MUTATIONS } from './mutations/migrations.js';
import { TRANSIT_MUTATIONS } from './mutations/money-in-transit.js';
import type { HistoryMutation } from './mutations/mutation.js';
import { PROTOCOL_MUTATIONS } from './mutations/protocol.js';
import { REPLICA_MUTATIONS } from './mutations/replicas.js';
import { REPLY_MUTATIONS } from './mutations/replies.js';
import { SESSION_MUTATIONS } from './mutations/sessions.js';
import type { FindMutationSites, MutationSite } from './mutations/sites.js';
import { SNAPSHOT_MUTATIONS } from './mutations/snapshots.js';
import { TRANSACTION_MUTATIONS } from './mutations/transactions.js';

const SITE_FINDERS: Readonly<Record<HistoryMutationName, FindMutationSites>> = {
  ...REPLICA_MUTATIONS,
  ...LEDGER_MUTATIONS,
  ...TRANSIT_MUTATIONS,
  ...REPLY_MUTATIONS,
  ...SESSION_MUTATIONS,
  ...TRANSACTION_MUTATIONS,
  ...CRITICAL_SECTION_MUTATIONS,
  ...CLOCK_MUTATIONS,
  ...SNAPSHOT_MUTATIONS,
  ...CLUSTER_MUTATIONS,
  ...MIGRATION_MUTATIONS,
  ...INVARIANT_MUTATIONS,
  ...PROTOCOL_MUTATIONS,
};

export interface MutationOptions {
  /** Determines which sites are sampled. */
  seed: number;
  /** The maximum number of sites to try for each mutation. */
  maxSites: number;
  /** Reports that `done` of `of` mutations are finished, and that `tried` mutated histories have been checked. */
  onProgress?(progress: { done: number; of: number; tried: number }): void;
}

/** The result of applying all mutations to one history. */
export interface MutationReport {
  tried: MutationAttempt[];
  /** One rate for each checker that was expected to detect something, in request order. */
  rates: DetectionRate[];
  /** Expected rules that cannot be checked in this history, each with the reason. */
  unjudged: Record<string, string>;
  /** For each mutation: the number of sites skipped because it would be undetectable there. */
  undetectable: Partial<Record<HistoryMutationName, number>>;
}

/** One mutation, applied at one site. */
export interface MutationAttempt {
  mutation: HistoryMutationName;
  row: number;
  /** The result of each checker that was expected to detect it. */
  detections: DetectionResult[];
  /** Returns the mutated history. */
  bytes(): Uint8Array;
}

/** Whether one checker detected one mutation. The field names appear in `selftest --json`. */
export interface DetectionResult {
  checker: string;
  /** The rules that were expected to detect it, as checker/rule. One is enough. */
  rules: string[];
  isFound: boolean;
  /** Set if the checker detected it as malformed or missing evidence, and so reported no violation. */
  isBadEvidence?: true;
  /** If the mutation was not detected: the checker's reason for not checking the rule, if it gave one. */
  excuse?: string;
}

/** How many of the mutations that a checker was expected to detect it did detect. The field names appear in `selftest --json`. */
export interface DetectionRate {
  checker: string;
  /** The number of mutated histories that it was expected to reject. */
  mutations: number;
  found: number;
  /** How many of `found` it detected as bad evidence rather than as a violation. */
  badEvidence: number;
  /** The number of misses for which the checker reported the rule as not checked. */
  excused: number;
}

/**
 * Applies mutations to a history, one at a time, and runs the checkers that are expected to detect each. `verdicts` are
 * the results of `requests` on the unmodified history, and none of them may be `fail`.
 */
export function runHistoryMutations(
  history: History,
  requests: readonly CheckRequest[],
  verdicts: readonly Verdict[],
  options: MutationOptions,
): MutationReport {
  const index = buildHistoryIndex(history);
  const report: MutationReport = { tried: [], rates: [], unjudged: {}, undetectable: {} };
  const names = Object.keys(HISTORY_MUTATIONS) as HistoryMutationName[];
  for (const [done, mutation] of names.entries()) {
    options.onProgress?.({ done, of: names.length, tried: report.tried.length });
    const rules = rulesFor(HISTORY_MUTATIONS[mutation], index.spec, verdicts, report.unjudged);
    if (rules.length === 0) continue;
    const sites = SITE_FINDERS[mutation](index);
    const detectable = sites.filter(({ isUndetectable }) => isUndetectable !== true);
    if (detectable.length < sites.length) report.undetectable[mutation] = sites.length - detectable.length;
    const random = keyedRandom(options.seed, 'mistake', mutation);
    const shuffled = detectable.map((site, k) => ({ site, rank: random(k) })).sort((a, b) => a.rank - b.rank);
    for (const { site } of shuffled.slice(0, options.maxSites))
      report.tried.push(tryMutation(index, requests, mutation, site, rules));
  }
  report.rates = requests.map(({ name }) => rateOf(name, report.tried)).filter(({ mutations }) => mutations > 0);
  return report;
}

function rateOf(checker: string, tried: readonly MutationAttempt[]): DetectionRate {
  const results = tried.flatMap((one) => one.detections.filter((detection) => detection.checker === checker));
  const found = results.filter(({ isFound }) => isFound).length;
  const excused = results.filter(({ excuse }) => excuse !== undefined).length;
  const badEvidence = results.filter(({ isBadEvidence }) => isBadEvidence).length;
  return { checker, mutations: results.length, found, badEvidence, excused };
}

/** Returns the rules that must detect a mutation in this history. Adds those that cannot be checked to `unjudged`. */
function rulesFor(
  { detectedBy }: HistoryMutation,
  spec: SystemSpec,
  verdicts: readonly Verdict[],
  unjudged: Record<string, string>,
): string[] {
  return detectedBy.filter((name) => {
    const [checker, rule] = name.split('/');
    const verdict = verdicts.find((one) => one.checker === checker);
    const section = SPEC_SECTION_BY_RULE[name];
    if (verdict === undefined || (section !== undefined && !Object.hasOwn(spec, section))) return false;
    const notChecked = verdict.coverage.unjudged.find((one) => one.rule === rule);
    if (notChecked !== undefined) unjudged[name] = notChecked.why;
    return notChecked === undefined;
  });
}

function tryMutation(
  index: HistoryIndex,
  requests: readonly CheckRequest[],
  mutation: HistoryMutationName,
  site: MutationSite,
  rules: readonly string[],
): MutationAttempt {
  const bytes = () => {
    const editor = createHistoryEditor(index.history, index.events, !Object.hasOwn(CLOCK_MUTATIONS, mutation));
    site.apply(editor);
    return editor.bytes();
  };
  const changed = parseHistory(bytes(), `${mutation} at event ${site.row}`);
  const responsible = requests.filter(
    ({ name }) => name !== site.hiddenFrom && rules.some((rule) => rule.startsWith(`${name}/`)),
  );
  const detections = runCheckers(changed, responsible).map(
    ({ checker, verdict, reason, coverage }): DetectionResult => {
      const own = rules.filter((rule) => rule.startsWith(`${checker}/`));
      const notChecked = coverage.unjudged.find(({ rule }) => own.includes(`${checker}/${rule}`));
      // A mutation that leaves events malformed or missing is reported as such, and the checker must not accuse.
      const isBadEvidence = verdict === 'unknown' && reason === 'bad-evidence';
      const isFound = verdict === 'fail' || isBadEvidence;
      return {
        checker,
        rules: own,
        isFound,
        ...(isBadEvidence && { isBadEvidence }),
        ...(!isFound && notChecked !== undefined && { excuse: `${notChecked.reason}: ${notChecked.why}` }),
      };
    },
  );
  return { mutation, row: site.row, detections, bytes };
}
