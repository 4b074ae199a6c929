import { migrationRequestsOf } from '../../../../checkers/evidence/replicas/migration-requests.js';
import type { BodyFields, EditableEvent } from '../editable-event.js';
import type { HistoryEditor } from '../history-editor.js';
import {
  accountStateBefore,
  completionsWithResult,
  type HistoryIndex,
  type IndexedPosting,
  type IndexedTransfer,
  replyIdsOf,
} from '../history-index.js';
import type { HistoryMutationName } from './catalog.js';
import { appliedTransfers, changeAmountSites } from './edit-transfers.js';
import { editReply, type FindMutationSites, type MutationSite, mutationSiteAt } from './sites.js';

/** Mutations of the replies to clients and to the harness's final reads. */
export const REPLY_MUTATIONS = {
  'read-misstated': (index) =>
    completionsWithResult(index, 'read')
      .filter(({ body }) => typeof body.balance === 'number')
      .map(({ id }) => mutationSiteAt(id, (editor) => editReply(index, editor, id, plusOne))),

  'result-misstated': (index) =>
    completionsWithResult(index, 'applied').map(({ id }) =>
      mutationSiteAt(id, (editor) =>
        editReply(index, editor, id, ({ legs, balance }) => {
          if (!Array.isArray(legs)) return plusOne({ balance });
          const [payer, ...others] = legs;
          return { legs: [{ ...payer, balance: payer.balance + 1 }, ...others] };
        }),
      ),
    ),

  'covered-refused': (index) =>
    refusals(index)
      .filter(({ body }) => Number(body.balance) > 0)
      .map(({ id, body, transfer }) =>
        mutationSiteAt(id, (editor) => setRequestedAmount(editor, transfer, Number(body.balance))),
      ),

  'uncovered-applied': (index) =>
    appliedTransfers(index).flatMap(({ transfer, parts }) => {
      const debit = parts.find(({ node, change }) => node === transfer.at && change < 0);
      if (debit === undefined) return [];
      const amount = accountStateBefore(index, debit, debit.id).balance + 1;
      return changeAmountSites(
        index,
        parts,
        amount - transfer.amount,
        (editor) => setRequestedAmount(editor, transfer, amount),
        true,
      );
    }),

  'amount-negative': (index) =>
    appliedTransfers(index)
      .filter(({ transfer }) => transfer.ends.length === 1)
      .flatMap(({ transfer, parts }) =>
        changeAmountSites(index, parts, -2 * transfer.amount, (editor) =>
          setRequestedAmount(editor, transfer, -transfer.amount),
        ),
      ),

  'refused-told-done': (index) =>
    refusals(index).map(({ id, body, transfer }) =>
      mutationSiteAt(id, (editor) =>
        editReply(index, editor, id, () => ({ result: 'applied', ...fabricateResult(index, id, body, transfer) })),
      ),
    ),

  'done-told-refused': (index) =>
    acknowledgedDebits(index).map(({ id, debit }) =>
      mutationSiteAt(id, (editor) =>
        editReply(index, editor, id, (body) => refusalOf(index, debit, debit.id, writeSetBefore(body))),
      ),
    ),

  'done-told-failed': (index) =>
    acknowledged(index).map(({ id }) =>
      mutationSiteAt(id, (editor) => {
        const why = 'temporarily unavailable';
        editor.set(id, { k: 'fail', why, body: {}, text: undefined });
        for (const reply of replyIdsOf(index, id)) {
          const { in_reply_to, msg_id } = index.events[reply].body;
          const body = { type: 'error', code: 11, text: why, in_reply_to, msg_id };
          editor.set(reply, { type: 'error', tx: undefined, body, text: undefined });
        }
      }),
    ),

  'answer-reversed': (index) =>
    acknowledgedDebits(index)
      .filter(({ id, debit, transfer }) => {
        const { balance } = accountStateBefore(index, debit, id);
        const hasSingleRequest = index.replies.has(id) && transfer.requests.length === 1;
        return hasSingleRequest && balance >= transfer.amount && isIdle(index, id);
      })
      .map(({ id, transfer, debit, body }) =>
        mutationSiteAt(id, (editor) => addRetry(index, editor, id, transfer, refusalOf(index, debit, id, body))),
      ),

  // The last reply to a coordinating client may be a plain acknowledgment, which has no result to contradict.
  'answer-contradicted': (index) =>
    acknowledgedDebits(index)
      .filter(({ id }) => index.events[index.replies.get(id) ?? -1]?.body.result !== undefined)
      .map(({ id, debit, body }) =>
        mutationSiteAt(id, (editor) => {
          const original = index.events[index.replies.get(id)!];
          const refusal = refusalOf(index, debit, id, body);
          const reply = editor.add(original, { body: mergeFields(original.body, refusal) }, id);
          editor.add(index.firstDeliveries.get(original.id)!, { ref: reply }, id);
        }),
      ),

  'outcome-reversed': (index) =>
    index.events.flatMap(({ id, v, k, body, ref }): MutationSite[] => {
      if (v !== 'client' || k !== 'ok' || typeof body.outcome !== 'string') return [];
      const migrations = migrationRequestsOf(index.history);
      // If accounts can move, the harness also asks clusters that never saw the transfer, for which "applied" may be true.
      const mayBeTrue = migrations.size > 0 && body.outcome === 'unknown' && index.postingsByTxOrRow.has(body.tx);
      if (mayBeTrue || migrations.has(String(body.tx))) return [];
      // A node that replies "unknown" has not applied the transfer, so the opposite is "applied".
      const opposite = body.outcome === 'applied' ? 'never' : 'applied';
      const isUndetectable = !index.events.some(({ v, node }) => v === 'node' && node === index.events[ref].body.at);
      return [
        mutationSiteAt(id, (editor) => editReply(index, editor, id, () => ({ outcome: opposite })), isUndetectable),
      ];
    }),
} satisfies Partial<Record<HistoryMutationName, FindMutationSites>>;

const plusOne = ({ balance }: BodyFields) => ({ balance: Number(balance) + 1 });

type Completion = EditableEvent & { transfer: IndexedTransfer };

/** Returns the completions of transfers that were invoked only once, so that no other result needs to be edited. */
function completionsOf(index: HistoryIndex, result: string): Completion[] {
  return completionsWithResult(index, result).flatMap((event) => {
    const transfer = index.transfers.get(index.events[event.ref].tx ?? '');
    return transfer?.invokes.length === 1 ? [{ ...event, transfer }] : [];
  });
}

const refusals = (index: HistoryIndex) => completionsOf(index, 'refused');
const acknowledged = (index: HistoryIndex) => completionsOf(index, 'applied');

/** Changes the amount in a transfer's invocations and request messages. */
function setRequestedAmount(editor: HistoryEditor, { invokes, requests }: IndexedTransfer, amount: number): void {
  for (const id of [...invokes, ...requests]) editor.setBody(id, { amount });
}

/** Builds the result that a node would have returned if it had applied a transfer that it refused. */
function fabricateResult(
  index: HistoryIndex,
  row: number,
  body: BodyFields,
  { at, amount }: IndexedTransfer,
): BodyFields {
  const { account, balance, version } = body as { account: string; balance: number; version: number };
  const left = balance - amount;
  const { to } = index.events[index.events[row].ref].body;
  if (index.spec.writeSets !== undefined) {
    const write = [
      at,
      1 + index.postings.filter((one) => one.node === at && index.events[one.id].body.by === at).length,
    ];
    return { write, balance: left, also: [write] };
  }
  if (index.spec.hashChain === undefined) return { previous: version, version: version + 1, balance: left };
  const other = accountStateBefore(index, { node: at, account: String(to) }, row);
  const leg = (name: string, previous: number, now: number) => {
    return { account: name, previous, version: previous + 1, balance: now };
  };
  const legs = [leg(account, version, left), leg(String(to), other.version, other.balance + amount)];
  return { legs, balance: undefined, version: undefined };
}

/** Returns the acknowledged transfers, each with its debit on the node that the client contacted. */
function acknowledgedDebits(index: HistoryIndex): (Completion & { debit: IndexedPosting })[] {
  return acknowledged(index).flatMap((end) => {
    const debit = index.postingsByTxOrRow.get(end.transfer.tx)?.find(({ node }) => node === end.transfer.at);
    return debit !== undefined && debit.change < 0 ? [{ ...end, debit }] : [];
  });
}

/**
 * Builds a refusal that reports an account's state before the event `row`. The write set comes from the last argument.
 */
function refusalOf(
  index: HistoryIndex,
  { node, account }: IndexedPosting,
  row: number,
  { seen, also }: BodyFields,
): BodyFields {
  const { balance, version } = accountStateBefore(index, { node, account }, row);
  const state = index.spec.writeSets === undefined ? { version } : { seen, also };
  return { result: 'refused', account, balance, ...state, legs: undefined, previous: undefined, write: undefined };
}

/** Returns a reply's write set without the write that the reply acknowledges. */
function writeSetBefore({ seen, also, write }: BodyFields): BodyFields {
  if (!Array.isArray(write)) return {};
  const { [write[0]]: last, ...others } = seen as Record<string, number>;
  return { also, seen: last > 1 ? { ...others, [write[0]]: last - 1 } : others };
}

/** Whether the replying node had consumed every message delivered to it by the time the operation completed. */
function isIdle({ events, replies, inboxes }: HistoryIndex, end: number): boolean {
  const { process, seen } = events[replies.get(end)!];
  return seen >= 0 && (inboxes.get(process)![seen]?.id ?? end) >= end;
}

function mergeFields(body: BodyFields, change: BodyFields): BodyFields {
  return Object.fromEntries(Object.entries({ ...body, ...change }).filter(([, value]) => value !== undefined));
}

/** Inserts an immediate retry of a completed transfer, which gets the given refusal. */
function addRetry(
  index: HistoryIndex,
  editor: HistoryEditor,
  end: number,
  { invokes, requests }: IndexedTransfer,
  refusal: BodyFields,
): void {
  const { events, replies, firstDeliveries, spec } = index;
  const after = (like: number, change: Partial<EditableEvent>) => editor.add(events[like], change, end);
  const request = requests[0];
  const original = replies.get(end)!;
  const { process, node } = events[request];
  const receiveEvent = events.find(
    ({ id, v, k, body }) =>
      v === 'node' &&
      spec.lamportClock?.receives?.includes(k) &&
      id > firstDeliveries.get(request)!.id &&
      body.from === node,
  );
  after(invokes[0], {});
  const known = events[request].body.seen === undefined ? {} : { seen: events[end].body.seen };
  const retry = after(request, { process, body: { ...events[request].body, ...known } });
  after(firstDeliveries.get(request)!.id, { ref: retry });
  if (receiveEvent !== undefined) after(receiveEvent.id, {});
  const reply = after(original, { ref: retry, body: mergeFields(events[original].body, refusal) });
  after(firstDeliveries.get(original)!.id, { ref: reply });
  after(end, { body: mergeFields(events[end].body, refusal) });
}
