import type { EventLine } from '../../../../history/event.js';

interface OpenTransfer {
  text: string;
  isQueued: boolean;
  isApplied: boolean;
}

/** Finds the transfers that were printed as queued and that a node has applied since. */
export function createLateCommitTracker(accountName: (account: string) => string) {
  /** The transfers whose clients have not learned the outcome, by tx. */
  const open = new Map<string, OpenTransfer>();
  /** The tx of each client's current operation. */
  const current = new Map<string, string>();
  const lines: string[] = [];

  function update(tx: string, change: Partial<OpenTransfer>): void {
    const transfer = open.get(tx);
    if (transfer === undefined) return;
    const { text, isQueued, isApplied } = Object.assign(transfer, change);
    if (!isQueued || !isApplied) return;
    open.delete(tx);
    lines.push(`Late commit of queued transfer ${text}`);
  }

  return {
    observe({ v, k, node, body }: EventLine): void {
      const fields = () => JSON.parse(String(body ?? '{}')) as Record<string, unknown>;
      if (v === 'node' && k === 'post' && open.size > 0) update(String(fields().tx), { isApplied: true });
      if (v !== 'client') return;
      if (k === 'invoke') {
        const { do: operation, tx, from, to, amount } = fields();
        if (operation !== 'transfer') return;
        current.set(node!, String(tx));
        const text = `${accountName(String(from))}→${accountName(String(to))}: ${amount}`;
        open.set(String(tx), { text, isQueued: false, isApplied: false });
        return;
      }
      const tx = current.get(node!) ?? '';
      current.delete(node!);
      if (k === 'info') update(tx, { isQueued: true });
      else open.delete(tx);
    },
    /** Returns one line for each late commit since the previous call. */
    takeLines: (): string[] => lines.splice(0),
  };
}
