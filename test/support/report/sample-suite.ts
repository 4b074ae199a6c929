import type { ConformanceRun } from '../../../src/app/run/conformance-run.js';
import type { ConformancePlan } from '../../../src/conform/report/summary.js';
import { sampleReport, sampleVerdict } from './sample-report.js';

export const PLAN: ConformancePlan = {
  system: 'mutex-ledger',
  spec: { checks: [] },
  userNodes: 'all',
  host: 'nats',
  seeds: 1,
  scenarios: [
    { name: 'a', number: 1 },
    { name: 'b', number: 2 },
  ],
};

export function passingRun(number: number, checks = [sampleVerdict('pass')]): ConformanceRun {
  const report = { ...sampleReport(), asExpected: true, checks };
  return { number, report, coverage: { faults: { never: [], idle: [] }, properties: [] } };
}
