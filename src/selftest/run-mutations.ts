import { runCheckers } from '../../checkers/core/run-checkers.js';
import type { Verdict } from '../../checkers/core/verdict.js';
import type { CheckRequest, SystemSpec } from '../history/header.js';
import type { History } from '../history/history.js';
import { parseHistory } from '../history/io/read.js';
import { keyedRandom } from '../node-api/random.js';
import { createHistoryEditor } from './history-editor.js';
import { buildHistoryIndex, type HistoryIndex } from './history-index.js';
import {
  HISTORY_MUTATIONS,
  type HistoryMutation,
  type HistoryMutationName,
  SPEC_SECTION_BY_RULE,
} from './mutations/catalog.js';
import { CLOCK_MUTATIONS } from './mutations/clocks.js';
import { CLUSTER_MUTATIONS } from './mutations/clusters.js';
import { CRITICAL_SECTION_MUTATIONS } from './mutations/critical-sections.js';
import { LEDGER_MUTATIONS } from './mutations/ledgers.js';
import { TRANSIT_MUTATIONS } from './mutations/money-in-transit.js';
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
  ...PROTOCOL_MUTATIONS,
};

export interface MutationOptions {
  /** Decides which places are tried. */
  seed: number;
  /** How many places of each mistake are tried at most. */
  maxSites: number;
  /** Kinds of mistakes that are done, of so many, and histories judged. */
  onProgress?(soFar: { done: number; of: number; tried: number }): void;
}

/** What came of a history's mistakes. */
export interface MutationReport {
  tried: MutationAttempt[];
  /** Of all checkers that had to find something, in the order of the requests. */
  rates: DetectionRate[];
  /** Rules that had to find something and cannot be judged in such a history, each with the reason. */
  unjudged: Record<string, string>;
  /** By mistake: places where no history could show it. */
  unseen: Partial<Record<HistoryMutationName, number>>;
}

/** One mistake, made at one place. */
export interface MutationAttempt {
  mutation: HistoryMutationName;
  row: number;
  /** Whose business it was, and what came of it. */
  duties: DetectionResult[];
  /** The history with the mistake in it. */
  bytes(): Uint8Array;
}

export interface DetectionResult {
  checker: string;
  /** The rules that should have spoken, as checker/rule: one of them was enough. */
  rules: string[];
  isFound: boolean;
  /** Where it was not found: why the checker could not judge the rule, if it says so. */
  excuse?: string;
}

/** What one checker found of the mistakes that were its business. */
export interface DetectionRate {
  checker: string;
  mistakes: number;
  found: number;
  /** Not found, and the checker says why it cannot judge that. */
  excused: number;
}

/**
 * Makes mistakes in a history, one at a time, and asks those whose business each is. `verdicts` answer `requests` for the
 * history as it is, and none of them may be `fail`.
 */
export function runHistoryMutations(
  history: History,
  requests: readonly CheckRequest[],
  verdicts: readonly Verdict[],
  options: MutationOptions,
): MutationReport {
  const index = buildHistoryIndex(history);
  const report: MutationReport = { tried: [], rates: [], unjudged: {}, unseen: {} };
  const names = Object.keys(HISTORY_MUTATIONS) as HistoryMutationName[];
  for (const [done, mutation] of names.entries()) {
    options.onProgress?.({ done, of: names.length, tried: report.tried.length });
    const rules = rulesFor(HISTORY_MUTATIONS[mutation], index.spec, verdicts, report.unjudged);
    if (rules.length === 0) continue;
    const sites = SITE_FINDERS[mutation](index);
    const detectable = sites.filter(({ isUndetectable }) => isUndetectable !== true);
    if (detectable.length < sites.length) report.unseen[mutation] = sites.length - detectable.length;
    const random = keyedRandom(options.seed, 'mistake', mutation);
    const shuffled = detectable.map((site, k) => ({ place: site, draw: random(k) })).sort((a, b) => a.draw - b.draw);
    for (const { place: site } of shuffled.slice(0, options.maxSites))
      report.tried.push(tryMutation(index, requests, mutation, site, rules));
  }
  report.rates = requests.map(({ name }) => rateOf(name, report.tried)).filter(({ mistakes }) => mistakes > 0);
  return report;
}

function rateOf(checker: string, tried: readonly MutationAttempt[]): DetectionRate {
  const duties = tried.flatMap((one) => one.duties.filter((detection) => detection.checker === checker));
  const found = duties.filter(({ isFound }) => isFound).length;
  const excused = duties.filter(({ excuse }) => excuse !== undefined).length;
  return { checker, mistakes: duties.length, found, excused };
}

/** The rules that have to find a mistake in such a history; notes those that cannot be judged there. */
function rulesFor(
  { detectedBy: found }: HistoryMutation,
  spec: SystemSpec,
  verdicts: readonly Verdict[],
  unjudged: Record<string, string>,
): string[] {
  return found.filter((name) => {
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
  const responsible = requests.filter(({ name }) => rules.some((rule) => rule.startsWith(`${name}/`)));
  const duties = runCheckers(changed, responsible).map(({ checker, verdict, coverage }): DetectionResult => {
    const own = rules.filter((rule) => rule.startsWith(`${checker}/`));
    const notChecked = coverage.unjudged.find(({ rule }) => own.includes(`${checker}/${rule}`));
    const isFound = verdict === 'fail';
    return {
      checker,
      rules: own,
      isFound,
      ...(!isFound && notChecked !== undefined && { excuse: `${notChecked.reason}: ${notChecked.why}` }),
    };
  });
  return { mutation, row: site.row, duties, bytes };
}
