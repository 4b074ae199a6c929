/** The public API of the `touchstone` package. Other projects depend on these names. */
export type { Findings, Rule } from '../../checkers/core/checker.js';
export type { CustomChecker as Checker } from '../../checkers/core/custom-checker.js';
export { step } from '../../checkers/core/findings.js';
export type { Verdict, Violation } from '../../checkers/core/verdict.js';
export type { CustomModel as Model, ModelInput } from '../app/guard-model.js';
export { bank } from '../catalog/bank.js';
export { branchBank } from '../catalog/branch-bank.js';
export { mutexLedger } from '../catalog/mutex-ledger.js';
export { paxosBank } from '../catalog/paxos-bank.js';
export { shardBank } from '../catalog/shard-bank.js';
export { snapshotBank } from '../catalog/snapshot-bank.js';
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
} from '../clients/operation.js';
export { createReplyParser, noArgumentOperation } from '../clients/operation-builders.js';
export type { SystemSpec } from '../history/header.js';
export type { History } from '../history/history.js';
export type { Cluster, Member } from '../node-api/members.js';
export type { Body as MessageBody, Message } from '../node-api/message.js';
export type { Handlers, NodeContext, NodeProgram } from '../node-api/program.js';
export type { Adapter } from '../outside/cluster/adapter.js';
export type { BenchmarkFigures } from '../report/benchmark/figures.js';
export type { ConformanceSummary } from '../report/conformance/summary.js';
export type { PlannedMove, ReshardOptions, ReshardPlan, ReshardProblem } from '../reshard/problem.js';
export type { ArgumentContext, OperationDefinition, SystemDocument } from '../scenario/system-file/definition.js';
export { defineSystem, type SystemDefinition } from '../system-api/define-system.js';
export { ConfigError, type Mutant, type System } from '../system-api/system.js';
export { type BenchResult, bench } from './bench.js';
export { type CheckOptions, check, type Log, type Property } from './check.js';
export { type ConformResult, type ConformRun, conform } from './conform.js';
export { type ExploredViolation, type ExploreResult, exploreSeeds as explore } from './explore.js';
export { createPublicFindings as createFindings } from './findings.js';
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
