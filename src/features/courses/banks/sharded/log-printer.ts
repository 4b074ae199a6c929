import type { ClusterBankConfig } from '../../../../banks/common/cluster/config.js';
import type { EventLine } from '../../../../history/event.js';

type Ballot = readonly [number, string];

interface Entry {
  number: number;
  phase?: string;
  tx?: string;
  value?: { tx?: string } | null;
}

/** One slot of a node's log. Its status is A (accepted), C (known to be committed) or E (executed). */
interface Slot {
  tx: string | undefined;
  status: 'A' | 'C' | 'E';
}

/** One node's log, as reconstructed from the history. */
interface NodeLog {
  slots: Map<number, Slot>;
  /** The transactions that the node has executed, in order: `tx` (local), `tx P`, `tx C` or `tx A` (cross-cluster). */
  datastore: string[];
}

/** Reconstructs the nodes' logs from events, for PrintDatastore, PrintLog, PrintView and PrintStatus. */
export function createLogPrinter(
  config: ClusterBankConfig,
  nodePrefix: 'n' | 'S',
  clusterOf: (account: string) => string | undefined,
  accountName: (account: string) => string,
) {
  const clusters = Object.values(config.groups);
  const nodes = clusters.flatMap((group) => group.nodes);
  const logs = new Map<string, NodeLog>(nodes.map((node) => [node, { slots: new Map(), datastore: [] }]));
  const transfers = new Map<string, { from: string; to: string; amount: number; isCrossCluster: boolean }>();
  /** The last ballot in which a leader accepted each transaction, by cluster and tx. */
  const ballots = new Map<string, Ballot>();
  /** The slots in each COMMIT message, by sender, incarnation and sequence number. */
  const commits = new Map<string, number[]>();
  const newViews = new Map<string, string>();
  const displayName = (node: string) => nodePrefix + node.slice(1);

  function observe(event: EventLine): void {
    if (event.v === 'node') observeLocalEvent(event);
    else if (event.v === 'relay') observeMessage(event);
    else if (event.v === 'client' && event.k === 'invoke') {
      const { tx, from, to, amount } = bodyOf(event) as { tx?: string; from: string; to: string; amount: number };
      if (tx !== undefined && amount !== undefined)
        transfers.set(tx, { from, to, amount, isCrossCluster: clusterOf(from) !== clusterOf(to) });
    } else if (event.k === 'start') logs.set(event.node!, { slots: new Map(), datastore: [] });
  }

  function observeLocalEvent(event: EventLine): void {
    const { slots, datastore } = logs.get(event.node!)!;
    const { tx, number, phase, ballot, accepted } = bodyOf(event) as Entry & Record<string, unknown>;
    if (event.k === 'accepted')
      for (const entry of parseEntries(accepted)) {
        if (entry.tx !== undefined) ballots.set(`${clusterIndexOfNode(event.node!)} ${entry.tx}`, parseBallot(ballot));
        // Until a value is chosen for the slot, a later ballot may replace it.
        if (entry.phase === 'entry' && (slots.get(entry.number)?.status ?? 'A') === 'A')
          slots.set(entry.number, { tx: entry.tx, status: 'A' });
      }
    if (event.k === 'execute' && phase === 'entry') slots.set(number, { tx, status: 'E' });
    const mark = { hold: 'P', release: 'A', post: transfers.get(tx ?? '')?.isCrossCluster ? 'C' : '' }[event.k];
    if (tx === undefined || mark === undefined) return;
    const line = mark === '' ? tx : `${tx} ${mark}`;
    // A local transfer reports two `post` events but is listed once.
    if (datastore.at(-1) !== line) datastore.push(line);
  }

  function observeMessage(event: EventLine): void {
    if (event.k === 'send' && event.type === 'COMMIT') {
      const numbers = parseEntries(bodyOf(event).committed)
        .filter(({ phase }) => phase === 'entry')
        .map(({ number }) => number);
      commits.set(`${event.node} ${event.life} ${event.seq}`, numbers);
      markCommitted(event.node!, numbers);
    } else if (event.k === 'deliver') {
      const numbers = commits.get(`${event.from} ${event.fromLife} ${event.fromSeq}`);
      if (numbers !== undefined) markCommitted(event.node!, numbers);
    } else if (event.k === 'send' && event.type === 'NEW-VIEW') {
      const { ballot, entries } = bodyOf(event);
      const [round, leader] = parseBallot(ballot);
      const formatted = parseEntries(entries).map(({ number, value }) => `Seq=${number} ${formatEntry(value?.tx)}`);
      const view = `  ballot=(${round}, ${displayName(leader)}) leader=${displayName(leader)}: ${formatted.join(', ') || 'no entries'}`;
      newViews.set(String(ballot), view);
    }
  }

  function markCommitted(node: string, numbers: readonly number[]): void {
    for (const number of numbers) {
      const slot = logs.get(node)?.slots.get(number);
      if (slot?.status === 'A') slot.status = 'C';
    }
  }

  const clusterIndexOfNode = (node: string) => clusters.findIndex((group) => group.nodes.includes(node));

  function formatEntry(tx: string | undefined): string {
    const transfer = transfers.get(tx ?? '');
    if (transfer === undefined) return tx === undefined ? 'NO-OP' : `Txn=${tx}`;
    return `Txn=(${accountName(transfer.from)}->${accountName(transfer.to)}:${transfer.amount})`;
  }

  function formatDatastoreEntry(node: string, line: string): string {
    const [tx = '', mark] = line.split(' ');
    const { from, to, amount } = transfers.get(tx) ?? { from: '?', to: '?', amount: '?' };
    const [round, leader] = ballots.get(`${clusterIndexOfNode(node)} ${tx}`) ?? ['?', '?'];
    const phase = mark === undefined ? '' : `${mark}, `;
    return `[<${round},${displayName(leader)}>, ${phase}(${accountName(from)}, ${accountName(to)}, ${amount})]`;
  }

  return {
    observe,
    datastore: () =>
      nodes.map((node) => {
        const entries = logs.get(node)!.datastore.map((line) => formatDatastoreEntry(node, line));
        return `${displayName(node)}: ${entries.join(' -> ') || '(empty)'}`;
      }),
    entries: () =>
      nodes.map((node) => {
        const slots = [...logs.get(node)!.slots].sort(([a], [b]) => a - b);
        const entries = slots.map(([number, { tx, status }]) => `Seq=${number} ${formatEntry(tx)} ${status}`);
        return `${displayName(node)}: ${entries.join(', ') || '(empty)'}`;
      }),
    views: () => (newViews.size === 0 ? ['  (no new view)'] : [...newViews.values()]),
    /** X means that the node has no entry in the slot. */
    status: (number: number) =>
      clusters.map((group) =>
        group.nodes
          .map((node) => `${displayName(node)} : ${logs.get(node)!.slots.get(number)?.status ?? 'X'}`)
          .join(', '),
      ),
  };
}

function bodyOf({ body }: EventLine): Record<string, unknown> {
  return body === undefined ? {} : (JSON.parse(String(body)) as Record<string, unknown>);
}

/** Parses leniently, because a user's node may send anything. */
function parseEntries(value: unknown): Entry[] {
  return Array.isArray(value) ? value.filter((entry) => typeof entry === 'object' && entry !== null) : [];
}

function parseBallot(value: unknown): Ballot {
  return Array.isArray(value) && value.length === 2 ? [Number(value[0]), String(value[1])] : [0, '?'];
}
