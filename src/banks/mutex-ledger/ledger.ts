import { blockHash, GENESIS_HASH, type LedgerBlock } from '../../history/block-hash.js';

/** One account in the balance table. `version` is the number of blocks that changed it. */
export interface LedgerAccount {
  version: number;
  balance: number;
}

/** The effect of a block on one account. `previous` is the version before the block. */
export interface LedgerLeg {
  account: string;
  previous: number;
  version: number;
  balance: number;
}

/** A node's copy of the ledger: the chain, and the balance table computed from it. */
export interface Ledger {
  readonly profile: string;
  readonly blocks: LedgerBlock[];
  readonly table: Map<string, LedgerAccount>;
  readonly byTx: Map<string, LedgerBlock>;
}

export interface LedgerTransfer {
  from: string;
  to: string;
  amount: number;
  tx: string;
}

export function createLedger(profile: string, balances: Record<string, number>): Ledger {
  const accounts = Object.entries(balances).map(([name, balance]) => [name, { version: 0, balance }] as const);
  return { profile, blocks: [], table: new Map(accounts), byTx: new Map() };
}

/** Returns the block that would add a transfer to the end of the chain. */
export function nextBlock(ledger: Ledger, { from, to, amount, tx }: LedgerTransfer): LedgerBlock {
  const block = { height: ledger.blocks.length + 1, prev: tailHash(ledger.blocks), from, to, amount, tx };
  return Object.assign(block, { hash: blockHash(ledger.profile, block) });
}

/** Whether the block has the right height, previous hash and own hash to be the next block. */
export function extendsChain(ledger: Ledger, block: LedgerBlock): boolean {
  return (
    block.height === ledger.blocks.length + 1 &&
    block.prev === tailHash(ledger.blocks) &&
    block.hash === blockHash(ledger.profile, block)
  );
}

export function appendBlock(ledger: Ledger, block: LedgerBlock): void {
  ledger.blocks.push(block);
  ledger.byTx.set(block.tx, block);
}

/** Applies a block's transfer to the balance table. */
export function applyBlock(ledger: Ledger, block: LedgerBlock): LedgerLeg[] {
  return [post(ledger, block.from, -block.amount), post(ledger, block.to, block.amount)];
}

function post(ledger: Ledger, account: string, change: number): LedgerLeg {
  const { version: previous, balance: before } = ledger.table.get(account)!;
  const updated = { version: previous + 1, balance: before + change };
  ledger.table.set(account, updated);
  return { account, previous, ...updated };
}

/** Returns the hash of the last block, or the genesis hash if the chain is empty. */
function tailHash(blocks: readonly LedgerBlock[]): string {
  return blocks.at(-1)?.hash ?? GENESIS_HASH;
}
