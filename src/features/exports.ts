/** The features' part of the public API. Other projects depend on these names. */
export { type BenchResult, bench } from './bench/api.js';
export type { BenchmarkFigures } from './bench/report/figures.js';
export { planReshardingChecked as planResharding } from './bench/reshard/api.js';
export type {
  Adapter,
  AdapterCluster as Cluster,
  AdapterMember as Member,
  AdapterRequest,
  AdapterRoute,
  MemberConsole,
} from './clusters/adapter/adapter.js';
export type { ClusterOperationDefinition as OperationDefinition } from './clusters/definition/document.js';
export { type ExploredViolation, type ExploreResult, exploreSeeds as explore } from './search/api.js';
export type { ServiceDocument as SystemDocument } from './services/definition/document.js';
// It adds the field `comparison` to ConformanceSummary.
export type {} from './services/report/comparison.js';
export { whyNoSimulator } from './simulators/native/availability.js';
