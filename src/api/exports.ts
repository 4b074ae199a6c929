/** The public API of the `touchstone` package. Other projects depend on these names. */
export type { Findings, Rule } from '../../checkers/core/checker.js';
export type { CustomChecker as Checker } from '../../checkers/core/custom-checker.js';
export type { RuleOperation, Rules } from '../../checkers/core/rules/types.js';
export type { Verdict, Violation } from '../../checkers/core/verdict.js';
export type { CustomModel as Model, ModelInput } from '../app/guard-model.js';
export { bank } from '../banks/bank/system.js';
export { branchBank } from '../banks/branch-bank/system.js';
export { mutexLedger } from '../banks/mutex-ledger/system.js';
export { paxosBank } from '../banks/paxos-bank/system.js';
export type { PlannedMove, ReshardPlan, ReshardProblem } from '../banks/reshard/problem.js';
export { shardBank } from '../banks/shard-bank/system.js';
export { snapshotBank } from '../banks/snapshot-bank/system.js';
export type {
  ArgumentContext,
  OperationDefinition,
  SystemDocument,
} from '../engine/scenario/system-file/definition.js';
export type { SystemSpec } from '../history/header.js';
export type { History } from '../history/history.js';
export type { BenchmarkFigures } from '../report/benchmark/figures.js';
export type { ConformanceSummary } from '../report/conformance/summary.js';
export {
  accountsInArguments,
  type ClientContext,
  type ClientOperation,
  type ClientProgram,
  type ClientRequest,
  type CoroutineStep,
  type DefiniteFailure,
  type GenerationContext,
  type OperationCoroutine,
  type OperationSuccess,
  type ProgramReply,
  type SessionMemory,
  type SingleRequestOperation,
} from '../runtime/clients/operation.js';
export { createReplyParser, noArgumentOperation } from '../runtime/clients/operation-builders.js';
export { whyNoSimulator } from '../runtime/hosts/sim/native/availability.js';
export type {
  Adapter,
  AdapterCluster as Cluster,
  AdapterMember as Member,
  AdapterRequest,
  AdapterRoute,
  MemberConsole,
} from '../runtime/members/adapter/adapter.js';
export type { Body as MessageBody, Message } from '../runtime/node-api/message.js';
export type { Handlers, NodeContext, NodeProgram } from '../runtime/node-api/program.js';
export { defineSystem, type SystemDefinition } from '../systems/api/define-system.js';
export type { ReshardOptions } from '../systems/api/resharding.js';
export { ConfigError, type Mutant, type System } from '../systems/api/system.js';
export { type BenchResult, bench } from './bench.js';
export { type CheckOptions, check, type Log, type Property } from './check.js';
export { type ConformResult, type ConformRun, conform } from './conform.js';
export { type ExploredViolation, type ExploreResult, exploreSeeds as explore } from './explore.js';
export { historyOf, type Operation, type ReadOptions, readHistory } from './histories.js';
export type {
  BenchOptions,
  ConformOptions,
  ExploreScenarioOptions as ExploreOptions,
  Progress,
  RunOptions,
} from './option-types.js';
export { planReshardingChecked as planResharding } from './reshard.js';
export type { Result } from './result.js';
export { run } from './run.js';
export type { ShrunkFailure } from './search-result.js';
export type { SystemOption } from './system-option.js';
export { testChecker } from './test-checker.js';
export { writeReport } from './write-report.js';
