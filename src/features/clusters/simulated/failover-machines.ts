import { summarizeExit } from '../../../../checkers/more/protocol/exit-summary.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { ExitStatus } from '../../../hosts/host.js';
import type { MachineSimulator } from '../../simulators/machine-simulator.js';
import type { FailoverHost } from '../members/member-host.js';
import { formatMemberExit } from './install.js';
import { createCommandProgram, type MemberSetup } from './programs.js';

/** Runs each group's `failover` commands on a machine of its own, which no partition separates from the members. */
export interface FailoverMachines extends FailoverHost {
  has(machine: string): boolean;
  exited(machine: string, status: ExitStatus): void;
}

export function createFailoverMachines(
  setups: readonly MemberSetup[],
  simulator: () => MachineSimulator,
): FailoverMachines {
  const onExit = new Map<string, (error?: string) => void>();
  const setupOf = (member: string) => setups.find(({ scope }) => scope.member.name === member)!;
  let starts = 0;
  return {
    has: (machine) => onExit.has(machine),
    exited: (machine, status) =>
      onExit.get(machine)!(status.code === 0 ? undefined : summarizeExit(formatMemberExit(status))),
    run(step, { group: name, from, to }, timeout, then) {
      const { network, schedule, now, start, halt } = simulator();
      // No member can have this name.
      const machine = `${name}.operator`;
      const { group, ...setup } = setupOf(step === 'demote' ? from : to);
      const OLD_PRIMARY = setupOf(from).scope.member.host;
      const NEW_PRIMARY = setupOf(to).scope.member.host;
      const env = { ...group.env, OLD_PRIMARY, NEW_PRIMARY };
      const deadline = schedule(now() + timeout, () => {
        halt(machine, false);
        then('it timed out');
      });
      onExit.set(machine, (error) => {
        deadline.cancel();
        schedule(now(), () => then(error));
      });
      network.addGuest(machine, ADAPTER_NAME);
      start(machine, ++starts, createCommandProgram(group.failover![step], { ...setup, group: { ...group, env } }, {}));
    },
    moveName: ({ group, to }) => simulator().network.moveAddress(setupOf(to).scope.cluster.primaryHosts![group]!, to),
  };
}
