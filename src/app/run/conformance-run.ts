import { operationStepsOf } from '../../../checkers/evidence/calls/operation-steps.js';
import { clientOperationsOf } from '../../../checkers/evidence/calls/operations.js';
import { lastRepliesOf } from '../../../checkers/evidence/calls/replies.js';
import { listReportedInvariants } from '../../../checkers/more/invariants/names.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { findIneffectiveFaults } from '../../../checkers/verdict/obligations/faults.js';
import { assessProperties, type PropertyCoverage } from '../../../checkers/verdict/obligations/properties.js';
import { ERROR_CODES } from '../../history/error-codes.js';
import type { PromiseSpec } from '../../history/header.js';
import type { History } from '../../history/history.js';
import { isHarnessRead, RAW_BODY_FIELD } from '../../history/raw-requests.js';
import type { Report } from '../../report/report.js';
import type { DeclinedRequirement } from '../../report/requirements.js';

/** One run of a conformance test, with the facts that the summary needs from its history. */
export interface ConformanceRun {
  /** The scenario's column in the table, starting at 1. */
  number: number;
  /** The number of runs that its scenario gets. */
  seeds?: number | undefined;
  report: Report;
  /** True if the user interrupted the run. */
  interrupted?: boolean;
  /** True if some nodes were peers, which may withhold evidence on purpose. */
  hasPeers?: boolean;
  /** Set if the run missed the expectation of a `should`: its report with those expectations, which `report` leaves out. */
  warning?: Report;
  /** Absent if the run did not complete, because such a run confirms nothing. */
  coverage?: RunCoverage;
}

export interface RunCoverage {
  /** The faults that never fired, and those that fired but affected no message. */
  faults: { never: string[]; idle: string[] };
  properties: PropertyCoverage[];
  /** The requirements on `dump` and `outcome` that a node did not have to meet, because it does not support the request. */
  declined?: DeclinedRequirement[];
  /** The invariants that nodes reported, each as the ID that its violation would have. */
  invariants?: string[];
}

/** Whether the run met everything except the expectations of a `should`. */
export function hasOnlyWarning({ report, warning }: ConformanceRun): boolean {
  return warning !== undefined && report.asExpected;
}

export function measureCoverage(
  report: Pick<Report, 'checks'>,
  history: History,
  properties: readonly PromiseSpec[],
): RunCoverage {
  const declined = listDeclinedRequirements(history);
  const invariants = listReportedInvariants(history);
  return {
    faults: findIneffectiveFaults(history),
    properties: assessProperties(history, report.checks, properties),
    ...(declined.length > 0 && { declined }),
    ...(invariants.length > 0 && { invariants }),
  };
}

function listDeclinedRequirements(history: History): DeclinedRequirement[] {
  const { args, end } = clientOperationsOf(history);
  return [...operationStepsOf(history)].flatMap(([operation, { requirement }]) => {
    const body = Object(args(operation)[RAW_BODY_FIELD]);
    if (typeof requirement !== 'string' || !isHarnessRead(body)) return [];
    const reply = lastRepliesOf(history).get(end[operation]);
    const isDeclined = reply !== undefined && history.body(reply.row).code === ERROR_CODES.notSupported.code;
    return isDeclined ? { requirement, request: body.type } : [];
  });
}

/** Begins the name of each scenario that `conform` derives from a system file. */
export const DERIVED_PREFIX = 'derived-';

/**
 * Returns true if the run does not show how the node behaves in its scenario: it was interrupted, or it broke for a
 * reason other than the node's own death, which is a violation like any other.
 */
export function isInconclusive({ report, interrupted }: ConformanceRun): boolean {
  if (interrupted === true) return true;
  return report.broken !== undefined && !violatedRules(report.checks).includes('protocol/died');
}
