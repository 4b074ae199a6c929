// One node's copy of the ledger: the end of the chain of blocks, and the balances that the chain produced.
import { createHash } from 'node:crypto';
import type { MutexLedgerProtocol, NodeContext } from 'touchstone/node';

type Config = MutexLedgerProtocol['config'];
export type Block = MutexLedgerProtocol['events']['block'];

export function createLedger(node: NodeContext<MutexLedgerProtocol>, config: Config) {
  const accounts = new Map<string, { account: string; version: number; balance: number }>();
  for (const [account, balance] of Object.entries(config.balances)) {
    accounts.set(account, { account, version: 0, balance });
  }
  const appliedTransfers = new Set<string>();
  /** Blocks that arrived before their predecessor, by height. */
  const earlyBlocks = new Map<number, Block>();
  let head = { height: 0, hash: '0'.repeat(64) };

  function hashOf({ height, prev, from, to, amount, tx }: Omit<Block, 'hash'>): string {
    const fields = [height, prev, from, to, amount, tx].map(String);
    const netstrings = fields.map((field) => `${Buffer.byteLength(field)}:${field},`);
    const text = config.hashProfile === 'concatenation' ? `${from}${to}${amount}${prev}` : netstrings.join('');
    return createHash('sha256').update(text).digest('hex');
  }

  function createBlock(tx: string, to: string, amount: number): Block {
    const content = { height: head.height + 1, prev: head.hash, from: node.id, to, amount, tx };
    return { ...content, hash: hashOf(content) };
  }

  function changeBalance(account: string, change: number) {
    const before = accounts.get(account)!;
    const after = { account, version: before.version + 1, balance: before.balance + change };
    accounts.set(account, after);
    return { ...after, previous: before.version };
  }

  /** Returns the new state of the two accounts. */
  function append(block: Block) {
    node.record('block', block);
    head = block;
    appliedTransfers.add(block.tx);
    const debit = changeBalance(block.from, -block.amount);
    const credit = changeBalance(block.to, block.amount);
    // This is an invariant of our own, which Touchstone checks.
    node.record('assert', { name: 'no overdraft', ok: debit.balance >= 0, balance: debit.balance });
    return [debit, credit];
  }

  /** Appends another node's block, once its predecessors have arrived. */
  function receive(block: Block): void {
    if (block.height > head.height + 1) {
      earlyBlocks.set(block.height, block);
      return;
    }
    const isValid = block.height === head.height + 1 && block.prev === head.hash && block.hash === hashOf(block);
    if (!isValid) {
      node.record('reject', block);
      return;
    }
    append(block);
    const successor = earlyBlocks.get(head.height + 1);
    earlyBlocks.delete(head.height + 1);
    if (successor !== undefined) receive(successor);
  }

  return { accounts, appliedTransfers, createBlock, append, receive };
}
