import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { findingIdOf, ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { violationsInReportOrder } from '../../../../checkers/base/violation-order.js';
import { type AppContext, withMinorProgress, withSignal } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { type PlannedRun, planRuns } from '../../../app/run/plan-runs.js';
import { runAndReport } from '../../../app/run/run-one.js';
import { UsageError } from '../../../app/usage-error.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { matchesMasked } from '../../../support/secrets/redact.js';
import { pluralize } from '../../../support/text/pluralize.js';
import type { ScenarioSource } from '../explore/scenario-source.js';
import type { SeedTally } from '../explore/tally.js';
import { openKeptFailures } from '../kept/kept-file.js';
import { chooseSignatures, digestKeptFailure, isKeptFinding } from '../kept/known-findings.js';
import { keptOf } from '../kept/section.js';
import type { KeptFailureState } from './exploration-progress.js';

/**
 * A finding is known only while its kept file fails. The file of a fixed bug stays as a regression test, and would otherwise hide
 * every later bug with its signature. The files are therefore run, which also shows the signature after a function was renamed.
 */

export interface KeptReview {
  /** `found` are all findings in the run of an open file, causes first. */
  files: (Omit<KeptFailureState, 'runs'> & { found?: string[] })[];
  interrupted: boolean;
}

/** Runs the kept failures in a folder, or only those with the rule of one of `findings`. Leaves out the `ignored` files. */
export function reviewKeptFailures(
  searched: Scenario,
  folder: string,
  request: RunRequest,
  context: AppContext,
  findings?: readonly string[],
  ignored: readonly string[] = [],
): Promise<KeptReview> {
  return context.interruptible(async (signal) => {
    const files: KeptReview['files'] = [];
    for (const one of openKeptFailures(searched, folder)) {
      if (signal.aborted) break;
      if (ignored.includes(one.file)) continue;
      if ('problem' in one) files.push({ file: one.file, state: 'unknown', signatures: [], because: one.problem });
      else if (findings?.map(ruleOfFinding).includes(ruleOfFinding(keptOf(one)!.rule)) ?? true)
        files.push(await runKeptFailure(one, request, withSignal(withMinorProgress(context), signal)));
    }
    const all = files.flatMap(({ signatures }) => signatures);
    for (const file of files) file.signatures = chooseSignatures(file.signatures, file.found ?? [], all);
    return { files, interrupted: signal.aborted };
  });
}

async function runKeptFailure(
  scenario: Scenario,
  request: RunRequest,
  context: AppContext,
): Promise<KeptReview['files'][0]> {
  const { file } = scenario;
  const kept = keptOf(scenario);
  const out = mkdtempSync(join(tmpdir(), 'touchstone-kept-'));
  try {
    const [planned] = planRuns([scenario], { out, sim: true }, context);
    const own = { ...request, out, jobs: undefined, minOk: undefined };
    const { report, result } = await runAndReport(planned, [], own, context, { isConfirmed: true });
    const violations = violationsInReportOrder(report.checks);
    const found = [...new Set(violations.map(({ checker, violation }) => findingIdOf(checker, violation)))];
    if (found.length === 0)
      return report.asExpected
        ? { file, state: 'resolved', signatures: [] }
        : { file, state: 'unknown', signatures: [], because: report.broken ?? report.because };
    const hasSameOperations = scenario.steps !== undefined || result.scenario.seed === scenario.seed;
    const same = found.filter((id) => isKeptFinding(kept!.rule, id, hasSameOperations));
    // Its bug may be fixed, or another one may end the run before it shows.
    if (same.length === 0)
      return { file, state: 'unknown', signatures: [], because: `it now fails with ${found.join(', ')}` };
    return { file, state: 'open', signatures: same.includes(kept!.rule) ? [kept!.rule] : same, found };
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

export function savesToKnownFolder({ known, saveFailures }: RunRequest): boolean {
  return known !== undefined && saveFailures !== undefined && resolve(known) === resolve(saveFailures);
}

/** Adds the findings of `--known` to a search. Throws UsageError. */
export async function withKnownFailures(
  planned: PlannedRun,
  request: RunRequest,
  context: AppContext,
): Promise<PlannedRun & { scenario: ScenarioSource; review?: KeptReview }> {
  const { known: folder } = request;
  if (folder === undefined) return planned;
  if (!savesToKnownFolder(request) && !statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--known')} must name the folder that ${nameOf('--save-failures')} has filled, but ${folder} is not a folder.`,
    );
  const { scenario } = planned;
  const review = await reviewKeptFailures(scenario, folder, request, context);
  const expected: readonly string[] = 'fail' in scenario.expect ? scenario.expect.fail : [];
  const isUnexpected = (id: string) => !expected.includes(ruleOfFinding(id));
  const known = review.files.flatMap(({ signatures, found = [] }) =>
    digestKeptFailure(signatures.filter(isUnexpected), found.filter(isUnexpected)),
  );
  return { ...planned, scenario: { ...scenario, known }, review };
}

/** A finding from the file of a shard is masked. */
function hasSignature(signatures: readonly string[], finding: string): boolean {
  return signatures.some((id) => matchesMasked(finding, id));
}

export function findKeptFile(review: KeptReview | undefined, finding: string): string | undefined {
  return review?.files.find(({ signatures }) => hasSignature(signatures, finding))?.file;
}

export function countKnownRuns({ files }: KeptReview, { known }: SeedTally): KeptFailureState[] {
  return files.map(({ found: _, ...one }) => {
    const own = Object.entries(known).filter(([id]) => hasSignature(one.signatures, id));
    return { ...one, runs: Math.max(0, ...own.map(([, { runs }]) => runs)) };
  });
}

/** Returns the lines of a report about the files of `--known`, each with a label. */
export function formatKnownFailures(review: KeptReview | undefined, tally: SeedTally): [label: string, text: string][] {
  if (review === undefined) return [];
  const files = countKnownRuns(review, tally);
  const lines = files.flatMap(({ file, state, signatures, runs, because }): [string, string][] => {
    if (state !== 'open') return state === 'resolved' ? [] : [['ignored', `${file}: ${because}`]];
    const isVague = runs > 0 && signatures.some((id) => id === ruleOfFinding(id));
    const caveat = isVague ? '. This signature is only a rule, so other bugs may hide behind it' : '';
    return [['known', `${signatures.join(', ')} on ${pluralize(runs, 'seed')} (${file})${caveat}`]];
  });
  const effects = Object.keys(tally.known).filter((id) => findKeptFile(review, id) === undefined);
  if (effects.length > 0) lines.push(['known', `effects of those, in the same runs: ${effects.join(', ')}`]);
  const resolved = files.filter(({ state }) => state === 'resolved').map(({ file }) => file);
  if (resolved.length > 0) lines.push(['resolved', `these kept failures now pass: ${resolved.join(', ')}`]);
  return lines;
}
