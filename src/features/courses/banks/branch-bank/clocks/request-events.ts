import { JOINT_ACCOUNT } from '../../../../../banks/branch-bank/config.js';
import { type BranchHistoryBuilder, type BranchMessageRef, outputBranchName } from '../history-builder.js';

/** A request as the input defines it. */
export interface BranchInputRequest {
  customer: number;
  branch: number;
  interface: string;
  /** The change to the balance in minor units, or 0 for a query. */
  change: number;
}

export const branchRequestTx = (request: number) => `request-${request}`;

/** Emits the events of a request that no clock output lists, because they follow from the input. */
export function createRequestEmitter(
  requests: ReadonlyMap<number, BranchInputRequest>,
  isApplied: (request: number) => boolean,
  history: BranchHistoryBuilder,
) {
  /** For each branch, the sequence numbers of the writes that it accepted, by request. */
  const sequences = new Map<number, Map<number, number>>();
  return {
    /** Emits the invocation and the customer's message. */
    emitInvocation(customer: string, request: number, clock?: number): BranchMessageRef {
      const { branch, interface: name, change } = requests.get(request)!;
      const at = outputBranchName(branch);
      const tx = branchRequestTx(request);
      history.invoke(customer, { do: name, at, ...(change !== 0 && { amount: Math.abs(change), change, tx }) });
      return history.send(customer, at, { type: name, ...(clock !== undefined && { clock }), body: { tx } });
    },
    emitApply(name: string, request: number): void {
      const { branch, change } = requests.get(request)!;
      const own = sequences.getOrInsertComputed(branch, () => new Map());
      const seq = own.getOrInsertComputed(request, () => own.size + 1);
      history.apply(name, {
        by: outputBranchName(branch),
        seq,
        tx: branchRequestTx(request),
        account: JOINT_ACCOUNT,
        change,
      });
    },
    emitReply(customer: string, request: number): void {
      const { change } = requests.get(request)!;
      const result = change === 0 ? 'read' : isApplied(request) ? 'applied' : 'refused';
      history.complete(customer, { result, ...(change !== 0 && { tx: branchRequestTx(request) }) });
    },
  };
}
