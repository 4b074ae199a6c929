import { basename, extname } from 'node:path';
import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import { findIneffectiveFaults } from '../../../checkers/core/obligations/faults.js';
import { assessProperties, type PropertyCoverage } from '../../../checkers/core/obligations/properties.js';
import type { PromiseSpec } from '../../history/header.js';
import type { History } from '../../history/history.js';
import type { Report } from '../report.js';

/** One run of a conformance test, with the facts that the summary needs from its history. */
export interface ConformanceRun {
  /** The scenario's column in the table, starting at 1. */
  number: number;
  /** The number of runs that its scenario gets, if that is not the suite's usual one. */
  seeds?: number | undefined;
  report: Report;
  /** True if the user interrupted the run. */
  interrupted?: boolean;
  /** True if some nodes were peers, which may withhold evidence on purpose. */
  hasPeers?: boolean;
  /** True if it did not pass a scenario that tests only what a node should do. It then counts for nothing but a warning. */
  isWarning?: boolean;
  /** Absent if the run did not complete, because such a run confirms nothing. */
  coverage?: RunCoverage;
}

export interface RunCoverage {
  /** The faults that never fired, and those that fired but affected no message. */
  faults: { never: string[]; idle: string[] };
  properties: PropertyCoverage[];
}

export function measureCoverage(
  report: Pick<Report, 'checks'>,
  history: History,
  properties: readonly PromiseSpec[],
): RunCoverage {
  return { faults: findIneffectiveFaults(history), properties: assessProperties(history, report.checks, properties) };
}

/** Begins the name of each scenario that `conform` derives from a system file. */
export const DERIVED_PREFIX = 'derived-';

/** Returns a scenario's file name without its extension. Unlike the title, it is never reworded. */
export function scenarioNameOf(file: string): string {
  return basename(file, extname(file));
}

/**
 * Returns true if the run does not show how the node behaves in its scenario: it was interrupted, or it broke for a
 * reason other than the node's own death, which is a violation like any other.
 */
export function isInconclusive({ report, interrupted }: ConformanceRun): boolean {
  if (interrupted === true) return true;
  return report.broken !== undefined && !violatedRules(report.checks).includes('protocol/died');
}
