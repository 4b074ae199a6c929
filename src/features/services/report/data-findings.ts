import { findingIdOf } from '../../../../checkers/base/finding-id.js';
import type { Verdict } from '../../../../checkers/base/verdict.js';
import { omitFindingData } from '../../../conform/baseline/baseline-file.js';
import type { History } from '../../../history/history.js';
import { maskSecrets } from '../../../support/secrets/redact.js';
import { generalizeIds } from '../../clusters/traffic/message-pattern.js';
import { isFailingAnomaly, listDifferingTables } from '../compare/compare-trial.js';
import type { ComparisonFinding } from '../compare/findings/explain-finding.js';
import { type TrialResult, trialResultsOf } from '../compare/trial-results.js';
import { findWaiver } from '../model/trials.js';

/**
 * One pair of operations can have several bugs, which share the ID of their finding. A baseline tells them apart by the data that
 * differs, as in `compare/no-serial-order "pay + pay" in users.total`. Each table, column or key is a finding of its own, so it does
 * not matter which trial shows which.
 */

const NO_DATA = 'the replies';
/** A field of a hash or a document may be named after an ID. A column such as `line2` is not. */
const ID_PART = /(?:^|-)\d+$|@|\d{4}|[\da-f]{12}/;

export function nameDataFindings(id: string, paths: readonly string[]): string[] {
  const names = paths.map((path) => generalizeIds(maskSecrets(path), (part) => ID_PART.test(part)));
  const quoted = names.map((name) => (/^[ -~]*[!-~]$/.test(name) ? name : JSON.stringify(name)));
  return (quoted.length > 0 ? quoted : [NO_DATA]).map((name) => `${id} in ${name}`);
}

/** A check reports one rule for each pair, so only its history shows the failing trials of the others. */
export function listDataFindings(checks: readonly Verdict[], history?: History): string[] {
  const findings = checks
    .flatMap(({ violations }) => violations)
    .filter((one): one is ComparisonFinding => one.details?.kind === 'comparison');
  const reported = findings.flatMap((one) => nameDataFindings(findingIdOf('compare', one), one.details.allPaths));
  const ids = new Set(reported.map(omitFindingData));
  const others = (history && ids.size > 0 ? listFailingTrials(history) : []).flatMap(
    ({ id, subject, observations }) => {
      if (ids.has(id)) return [];
      const hasData = listDifferingTables(observations, trialResultsOf(history!).serial).length > 0;
      return nameDataFindings(id, (hasData && findings.find(({ name }) => name === subject)?.details.allPaths) || []);
    },
  );
  return [...new Set([...reported, ...others])];
}

/** Returns them with the IDs of their findings. */
export function listFailingTrials(history: History): (TrialResult & { id: string })[] {
  const settings = history.header.spec.compare || {};
  return trialResultsOf(history)
    .tests.filter(({ anomaly, subject }) => isFailingAnomaly(anomaly) && !findWaiver(settings, subject))
    .map((trial) => ({ ...trial, id: findingIdOf('compare', { rule: trial.anomaly!, name: trial.subject }) }));
}
