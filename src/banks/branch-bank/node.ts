import { errorBody } from '../../hosts/node-api/errors.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../hosts/node-api/program.js';
import { type BranchConfig, JOINT_ACCOUNT } from './config.js';
import { createBranchOutbox } from './outbox.js';
import {
  type BranchWrite,
  type BranchWriteKind,
  branchWriteId,
  createBranchReplica,
  recordWrite,
  signedAmountOf,
} from './replica.js';
import { type BranchWriteSet, countWritesInSet, hasAllWrites, hasWrite, writeSetOfBody } from './write-set.js';

/** A deposit or withdrawal that a customer has requested at this branch. */
interface Job {
  change: BranchWriteKind;
  amount: number;
  tx: string;
  request: number | undefined;
  /** The messages to reply to. There are several if the customer retries. */
  requests: Message[];
  reply?: Body;
}

/** A request that waits until this branch has applied all writes that its customer has made or seen. */
interface HeldRequest {
  kind: 'query' | BranchWriteKind;
  needs: BranchWriteSet;
  serve(): void;
}

/** A write from another branch that waits for its dependencies. */
interface BufferedWrite {
  write: BranchWrite;
  needs: BranchWriteSet;
  message: Message;
}

/** The reference implementation of a branch. See specs/branch-bank/README.md. */
export const program: NodeProgram<BranchConfig> = (node, config) => {
  const replica = createBranchReplica(config.initialBalance);
  const jobs = new Map<string, Job>();
  const outbox = createBranchOutbox(node, config.retransmitMs, sendStamped);
  let clock = 0;
  let lastSeq = 0;
  let held: HeldRequest[] = [];
  let buffered: BufferedWrite[] = [];

  /** Advances the clock and reports `receive`. Must be called before a request or write has any other effect. */
  function onReceive({ src, body }: Message): void {
    const messageClock = Number.isSafeInteger(body.clock) ? (body.clock as number) : 0;
    clock = Math.max(clock, messageClock) + 1;
    const { request, by, seq } = body;
    node.record('receive', {
      clock,
      interface: body.type,
      from: src,
      ...(by !== undefined && { by, seq }),
      ...(request !== undefined && { request }),
    });
  }

  function sendStamped(dest: string, body: Body): void {
    clock += 1;
    node.send(dest, { ...body, clock });
  }

  function serveOrHold(request: HeldRequest, message: Message): void {
    held.push(request);
    serveReadyRequests();
    if (held.includes(request)) node.record('hold', { interface: request.kind, from: message.src });
  }

  function serveReadyRequests(): void {
    for (;;) {
      const next = held.find(({ needs }) => hasAllWrites(replica.set, needs));
      if (next === undefined) return;
      held = held.filter((other) => other !== next);
      next.serve();
    }
  }

  function perform(job: Job): void {
    const { change, amount, tx, request } = job;
    const existing = replica.byTx.get(tx);
    if (existing !== undefined) {
      const isSameWrite = existing.change === change && existing.amount === amount;
      return finish(job, isSameWrite ? appliedReply(existing) : txReusedError(tx));
    }
    if (change === 'withdraw' && amount > replica.balance) {
      return finish(job, buildReply(change, { result: 'refused', tx }));
    }
    lastSeq += 1;
    const balance = replica.balance + signedAmountOf({ change, amount });
    const write: BranchWrite = { by: node.id, seq: lastSeq, change, amount, tx, balance, request };
    const before = replica.set;
    apply(write, balance);
    propagate(write, before);
    finish(job, appliedReply(write));
  }

  function finish(job: Job, reply: Body): void {
    job.reply = reply;
    for (const customer of job.requests) node.reply(customer, reply);
  }

  function apply(write: BranchWrite, balance: number): void {
    recordWrite(replica, write, balance);
    const { by, seq, tx } = write;
    node.record('apply', { by, seq, tx, account: JOINT_ACCOUNT, change: signedAmountOf(write), balance });
  }

  function propagate(
    { by, seq, change, amount, tx, balance, request }: BranchWrite,
    dependencies: BranchWriteSet,
  ): void {
    const requestField = request === undefined ? {} : { request };
    const body = { type: `propagate_${change}`, by, seq, tx, amount, balance, ...dependencies, ...requestField };
    for (const peer of node.peers) outbox.send(peer, { by, seq }, body);
  }

  function buildReply(kind: 'query' | BranchWriteKind, fields: object): Body {
    const { balance, set } = replica;
    return { type: `${kind}_ok`, account: JOINT_ACCOUNT, balance, ...set, ...fields };
  }

  function appliedReply({ by, seq, change, tx }: BranchWrite): Body {
    return buildReply(change, { result: 'applied', tx, write: [by, seq] });
  }

  function onChange(change: BranchWriteKind): (message: Message) => void {
    return (message) => {
      onReceive(message);
      const { tx, amount, request } = message.body as Body & Pick<BranchWrite, 'tx' | 'amount' | 'request'>;
      const error = validateWrite(change, tx, amount);
      if (error !== undefined) return node.reply(message, errorBody('malformedRequest', error));
      const existing = jobs.get(tx);
      if (existing !== undefined) return handleRetry(existing, change, amount, message);
      const job = { change, amount, tx, request, requests: [message] };
      jobs.set(tx, job);
      serveOrHold({ kind: change, needs: writeSetOfBody(message.body), serve: () => perform(job) }, message);
    };
  }

  /** Handles a repeated request without applying it again. */
  function handleRetry(job: Job, change: BranchWriteKind, amount: number, message: Message): void {
    if (job.change !== change || job.amount !== amount) {
      node.reply(message, txReusedError(job.tx));
    } else if (job.reply === undefined) job.requests.push(message);
    else node.reply(message, job.reply);
  }

  function onPropagation(change: BranchWriteKind): (message: Message) => void {
    return (message) => {
      onReceive(message);
      const { by, seq, tx, amount, balance, request } = message.body as Body & BranchWrite;
      const write: BranchWrite = { by, seq, change, amount, tx, balance, request };
      if (buffered.some((other) => String(branchWriteId(other.write)) === String(branchWriteId(write)))) return;
      // The sender may have missed the acknowledgment, so send it again.
      if (hasWrite(replica.set, branchWriteId(write))) return acknowledge(message);
      const needs = writeSetOfBody(message.body);
      if (hasAllWrites(replica.set, needs)) {
        applyRemote({ write, needs, message });
        applyReadyWrites();
        serveReadyRequests();
      } else buffered.push({ write, needs, message });
    };
  }

  function applyRemote({ write, message }: BufferedWrite): void {
    apply(write, replica.balance + signedAmountOf(write));
    acknowledge(message);
  }

  function applyReadyWrites(): void {
    for (;;) {
      const next = buffered.find(({ needs }) => hasAllWrites(replica.set, needs));
      if (next === undefined) return;
      buffered = buffered.filter((other) => other !== next);
      applyRemote(next);
    }
  }

  function acknowledge(message: Message): void {
    const { type, by, seq } = message.body;
    node.reply(message, { type: `${type}_ok`, by, seq });
  }

  function onAcknowledged({ src, body }: Message): void {
    outbox.onAck(src, body as Body & BranchWrite);
  }

  return {
    query(message) {
      onReceive(message);
      const serve = () => node.reply(message, buildReply('query', { result: 'read' }));
      serveOrHold({ kind: 'query', needs: writeSetOfBody(message.body), serve }, message);
    },
    deposit: onChange('deposit'),
    withdraw: onChange('withdraw'),
    propagate_deposit: onPropagation('deposit'),
    propagate_withdraw: onPropagation('withdraw'),
    propagate_deposit_ok: onAcknowledged,
    propagate_withdraw_ok: onAcknowledged,
    dump(message) {
      const { balance, set } = replica;
      const all = [{ account: JOINT_ACCOUNT, version: countWritesInSet(set), balance, ...set }];
      const accounts = all.filter(({ account }) => account > ((message.body.after ?? '') as string));
      node.reply(message, { type: 'dump_ok', accounts, more: false });
    },
    outcome(message) {
      const tx = message.body.tx as string;
      const wasRefused = jobs.get(tx)?.reply?.result === 'refused';
      const outcome = replica.byTx.has(tx) ? 'applied' : wasRefused ? 'never' : 'unknown';
      node.reply(message, { type: 'outcome_ok', tx, outcome });
    },
  } satisfies Handlers;
};

/** Returns an error message if the deposit or withdrawal is invalid. */
function validateWrite(change: BranchWriteKind, tx: unknown, amount: unknown): string | undefined {
  if (typeof tx !== 'string' || tx === '') return `a ${change} request needs a tx`;
  if (!Number.isSafeInteger(amount) || (amount as number) <= 0) return 'the amount must be a positive integer';
  return undefined;
}

function txReusedError(tx: string): Body {
  return errorBody('malformedRequest', `transaction ID ${tx} is already used by a different request`);
}
