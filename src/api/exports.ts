/** The public API of the `touchstone` package. Other projects depend on these names. */
export type { Findings, Rule } from '../../checkers/base/checker.js';
export type { CustomModel as Model, ModelCall, ModelInput } from '../../checkers/base/user-model.js';
export type { Verdict, Violation } from '../../checkers/base/verdict.js';
export type { CustomChecker as Checker } from '../../checkers/verdict/custom-checker.js';
export type { RuleOperation, Rules } from '../../checkers/verdict/rules/types.js';
export { bank } from '../banks/bank/system.js';
export { branchBank } from '../banks/branch-bank/system.js';
export { mutexLedger } from '../banks/mutex-ledger/system.js';
export { paxosBank } from '../banks/paxos-bank/system.js';
export type { PlannedMove, ReshardPlan, ReshardProblem } from '../banks/reshard/problem.js';
export { shardBank } from '../banks/shard-bank/system.js';
export { snapshotBank } from '../banks/snapshot-bank/system.js';
export type { ConformanceSummary } from '../conform/report/summary.js';
export * from '../features/exports.js';
export type { SystemSpec } from '../history/header.js';
export type { History } from '../history/history.js';
export type { Body as MessageBody, Message } from '../hosts/node-api/message.js';
export type { Handlers, NodeContext, NodeProgram } from '../hosts/node-api/program.js';
export type { ArgumentContext } from '../scenario/system-file/definition.js';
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
} from '../system/clients/operation.js';
export { createReplyParser, noArgumentOperation } from '../system/clients/operation-builders.js';
export { defineSystem, type SystemDefinition } from '../system/define-system.js';
export type { ReshardOptions } from '../system/resharding.js';
export { ConfigError, type Mutant, type System } from '../system/system.js';
export { type CheckOptions, check, type Log, type Property } from './check.js';
export { type ConformResult, type ConformRun, conform } from './conform.js';
export { historyOf, type Operation, type ReadOptions, readHistory } from './histories.js';
export type {
  BenchOptions,
  ConformOptions,
  ExploreScenarioOptions as ExploreOptions,
  Progress,
  RunOptions,
} from './option-types.js';
export type { Result } from './result.js';
export { run } from './run.js';
export type { ShrunkFailure } from './search-summary.js';
export type { SystemOption } from './system-option.js';
export { testChecker } from './test-checker.js';
export { writeReport } from './write-report.js';
