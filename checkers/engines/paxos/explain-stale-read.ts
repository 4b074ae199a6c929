import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { type Explanation, step } from '../../base/findings.js';
import { replyOriginsOf } from '../../evidence/bank/observed-balances.js';
import { reportedPostingsOf } from '../../evidence/bank/postings.js';
import { lastRepliesOf } from '../../evidence/calls/replies.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { lockHeldAt, paxosTraceOf } from './trace.js';

/** Explains which replica served a stale version to the operation that completed at the event `end`. */
export function explainStaleRead(history: History, end: number): Explanation | undefined {
  const trace = paxosTraceOf(history);
  const reply = trace && lastRepliesOf(history).get(end);
  if (trace === undefined || reply === undefined) return undefined;
  const { account, version, result } = history.body(reply.row);
  const row = replyOriginsOf(history)(reply);
  const node = nodeAt(history, row);
  const { all, reporting } = reportedPostingsOf(history);
  const next = all.filter((one) => one.account === account && one.version === Number(version) + 1);
  const first = all.find(({ tx }) => tx === next[0]?.tx);
  if (first === undefined || first.row > row || !reporting.has(node)) return undefined;

  const { tx } = first;
  const [past, present] =
    result === 'refused'
      ? ['refused the transfer based on', 'refuses the transfer based on']
      : ['replied from', 'replies from'];
  const served = `${node} ${past} its local state`;
  const steps = [step(`${first.node} applies ${tx}`, first.row), step(`${node} ${present} its local state`, row)];
  const own = next.findLast((one) => one.node === node && one.row < row);
  if (own !== undefined) {
    const when = own.process === history.process[row] ? '' : ' before it restarted';
    return [`${served}, although it had applied ${tx} itself${when}`, step(`${node} applies ${tx}`, own.row), steps[1]];
  }
  const group = trace.paxos.groupOf(node);
  const { lastMoveOf, names } = ownershipTimelineOf(history);
  const move = lastMoveOf(String(account), row);
  if (move !== undefined && move.to !== group)
    return [
      `${served}, although account ${formatAccount(history, account)} had moved to ${names[move.to]}`,
      step(`account ${formatAccount(history, account)} moves to ${names[move.to]}`, move.row),
      ...steps,
    ];
  const leader = trace.leaderAt(group, row);
  if (leader === undefined) return undefined;
  const elected = step(`${leader.node} becomes leader`, leader.row);
  if (leader.node !== node) {
    const role = trace.leaderAt(group, leader.row)?.node === node ? 'had replaced it as leader' : 'was the leader';
    return [`${served}, which was missing ${tx}, when ${leader.node} ${role}`, elected, ...steps];
  }
  const lock = lockHeldAt(trace, node, String(account), row);
  if (lock?.tx === tx)
    return [
      `${served} while the account was locked for ${tx}, which ${first.node} had already committed`,
      step(`${node} locks account ${formatAccount(history, account)} for ${tx}`, lock.row),
      ...steps,
    ];
  const role = leader.row > first.row ? 'new leader ' : '';
  return [`${role}${served} before applying ${tx}, which ${first.node} had already applied`, elected, ...steps];
}
