import type { History } from '../../src/history/history.js';
import { nodeAt } from '../analysis/incarnations.js';
import { replyOriginsOf } from '../analysis/observed-balances.js';
import { reportedPostingsOf } from '../analysis/postings.js';
import { lastRepliesOf } from '../analysis/replies.js';
import { type Explanation, step } from '../core/findings.js';
import { lockHeldAt, paxosTraceOf } from './paxos-trace.js';

/** Whose copy was behind when an operation, which ended in this row, was told an old version of an account. */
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
  const served = `${node} ${result === 'refused' ? 'refused' : 'answered'} from its own copy`;
  const steps = [step(`${first.node} carries out ${tx}`, first.row), step(served, row)];
  const own = next.findLast((one) => one.node === node && one.row < row);
  if (own !== undefined) {
    const when = own.process === history.process[row] ? '' : ' before it was started again';
    return [
      `${served}, although it had carried out ${tx} itself${when}`,
      step(`${node} carries out ${tx}`, own.row),
      steps[1],
    ];
  }
  const group = trace.paxos.groupOf(node);
  const leader = trace.leaderAt(group, row);
  if (leader === undefined) return undefined;
  const elected = step(`${leader.node} is elected`, leader.row);
  if (leader.node !== node) {
    const role = trace.leaderAt(group, leader.row)?.node === node ? 'had replaced it as leader' : 'was the leader';
    return [`${served}, which lacked ${tx}, when ${leader.node} ${role}`, elected, ...steps];
  }
  const lock = lockHeldAt(trace, node, String(account), row);
  if (lock?.tx === tx)
    return [
      `${served} while it held the account for ${tx}, which ${first.node} had committed already`,
      step(`${node} holds it`, lock.row),
      ...steps,
    ];
  const as = leader.row > first.row ? 'as a new leader, ' : '';
  return [`${served} ${as}before it had carried out ${tx}, which ${first.node} had`, elected, ...steps];
}
