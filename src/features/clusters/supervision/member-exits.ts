import { summarizeExit } from '../../../../checkers/more/protocol/exit-summary.js';
import { readExitStatus } from '../../../history/recorded-why.js';
import { withRelativePaths } from '../../../run/project-paths.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import { planMembers } from '../members/cluster-layout.js';
import type { MemberHost } from '../members/member-host.js';
import { membersOf } from '../members/section.js';
import type { Operator } from './operator.js';
import type { RestartPolicy } from './restart-policy.js';

interface MemberExitPorts extends Pick<RestartPolicy, 'restart'> {
  operator: Operator;
  /** Returns whether the members are starting for the first time, and have had no fault. */
  isEarly(): boolean;
  pollEvents(): void;
  /** Called for an exit that is a violation, before it is recorded. */
  onDeath(member: string): void;
}

/** How a shell exits if it cannot start the program. */
const CANNOT_EXECUTE = ['code 126', 'code 127'];

/** Returns the function that decides whether a member's own exit breaks the run, is excused, or is a violation. */
export function createMemberExitHandler(run: RunContext, host: MemberHost, ports: MemberExitPorts) {
  const { operator } = ports;
  const plan = membersOf(run.scenario)!;
  return (member: string, why: string): void => {
    const cannotExecute = CANNOT_EXECUTE.includes(readExitStatus(why));
    const isSupervised =
      !cannotExecute && planMembers(plan).some(({ name, group }) => name === member && group.supervised);
    const abortEarly = (what: string) =>
      run.abort(`the member ${member} ${what} with ${why}${host.explainEarlyExit?.(why) ?? ''}`);
    if (ports.isEarly() && !isSupervised) return abortEarly('exited');
    ports.pollEvents();
    if (operator.isUpgraded(member) && cannotExecute)
      return run.abort(
        `the upgrade of ${member} exited with ${summarizeExit(why)}. Check the settings under members.upgrade`,
      );
    if (operator.excuseExit(member, why)) return;
    const text = withRelativePaths(why, plan.folder);
    if (isSupervised && ports.restart(member, why))
      return void run.record({ v: 'run', k: 'member-restart', why: text, body: JSON.stringify({ member }) });
    if (ports.isEarly()) return abortEarly('is in a crash loop. It last exited');
    ports.onDeath(member);
    const body = JSON.stringify({ member, ...(isSupervised && { isCrashLoop: true }) });
    run.record({ v: 'run', k: 'member-exit', why: text, body });
  };
}
