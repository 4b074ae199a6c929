import type { RunPorts } from '../../../../run/drivers/driver.js';
import type { MemberSupervisor } from '../../../clusters/supervision/member-supervisor.js';
import type { MemberParticipants } from '../../../clusters/testbed/member-participants.js';

/** What it takes to prepare the state of a run's members, and to watch their traffic. */
export interface MemberRunPorts extends Pick<RunPorts, 'run' | 'context' | 'givenSession'> {
  members: MemberSupervisor;
}

/** The parser allows trials only for a system with members. */
export function toMemberRunPorts({ run, context, givenSession, participants }: RunPorts): MemberRunPorts {
  return { run, context, givenSession, members: (participants as MemberParticipants).members };
}
