/** The public API of `touchstone/node`. Other projects depend on these names. Only `serve` may load any code. */

export type { Disk } from '../hosts/node-api/disk.js';
export type { Message } from '../hosts/node-api/message.js';
export type { Handlers, NodeContext, NodeProgram, Timer } from '../hosts/node-api/program.js';
export type { BodyOf, NodeProtocol, ReplyOf } from '../hosts/node-api/protocol.js';
export { serve } from '../hosts/process/serve/serve.js';
export type { BankProtocol } from './protocols/bank.js';
export type { BranchBankProtocol } from './protocols/branch-bank.js';
export type {
  BroadcastProtocol,
  EchoProtocol,
  GCounterProtocol,
  GSetProtocol,
  KafkaProtocol,
  LinKvProtocol,
  PnCounterProtocol,
  TxnListAppendProtocol,
  TxnRwRegisterProtocol,
  UniqueIdsProtocol,
} from './protocols/maelstrom.js';
export type { MutexLedgerProtocol } from './protocols/mutex-ledger.js';
export type { PaxosBankProtocol } from './protocols/paxos-bank.js';
export type { ShardBankProtocol } from './protocols/shard-bank.js';
export type { SnapshotBankProtocol } from './protocols/snapshot-bank.js';
