import type { History } from '../../src/history/history.js';
import { lastAnswers } from '../evidence/answers.js';
import { nodeAt } from '../evidence/lives.js';
import { postingsOf } from '../evidence/postings.js';
import { originsOf } from '../evidence/tellings.js';
import { type Argument, step } from '../verdict/findings.js';
import { lockOn, trailOf } from './trail.js';

/** Whose copy was behind when an operation, which ended in this row, was told an old version of an account. */
export function whyStale(history: History, end: number): Argument | undefined {
  const trail = trailOf(history);
  const answer = trail && lastAnswers(history).get(end);
  if (trail === undefined || answer === undefined) return undefined;
  const { account, version, result } = history.body(answer.row);
  const row = originsOf(history)(answer);
  const node = nodeAt(history, row);
  const { all, reporting } = postingsOf(history);
  const next = all.filter((one) => one.account === account && one.version === Number(version) + 1);
  const first = all.find(({ tx }) => tx === next[0]?.tx);
  if (first === undefined || first.row > row || !reporting.has(node)) return undefined;

  const { tx } = first;
  const did = `${node} ${result === 'refused' ? 'refused' : 'answered'} from its own copy`;
  const steps = [step(`${first.node} carries out ${tx}`, first.row), step(did, row)];
  const own = next.findLast((one) => one.node === node && one.row < row);
  if (own !== undefined) {
    const when = own.process === history.process[row] ? '' : ' before it was started again';
    return [
      `${did}, although it had carried out ${tx} itself${when}`,
      step(`${node} carries out ${tx}`, own.row),
      steps[1],
    ];
  }
  const group = trail.watch.groupOf(node);
  const leader = trail.leaderAt(group, row);
  if (leader === undefined) return undefined;
  const elected = step(`${leader.node} is elected`, leader.row);
  if (leader.node !== node) {
    const role = trail.leaderAt(group, leader.row)?.node === node ? 'had replaced it as leader' : 'was the leader';
    return [`${did}, which lacked ${tx}, when ${leader.node} ${role}`, elected, ...steps];
  }
  const lock = lockOn(trail, node, String(account), row);
  if (lock?.tx === tx)
    return [
      `${did} while it held the account for ${tx}, which ${first.node} had committed already`,
      step(`${node} holds it`, lock.row),
      ...steps,
    ];
  const as = leader.row > first.row ? 'as a new leader, ' : '';
  return [`${did} ${as}before it had carried out ${tx}, which ${first.node} had`, elected, ...steps];
}
