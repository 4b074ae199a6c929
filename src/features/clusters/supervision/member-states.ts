import { publishWork } from '../../../support/work-channel.js';
import type { NodeAction } from '../../../system/faults/fault.js';
import type { MemberHost } from '../members/member-host.js';

/** Starts, kills and pauses the members. When faults overlap, a member recovers only when the last one ends. */
export interface MemberStates {
  has(member: string): boolean;
  startAll(): void;
  apply(action: Extract<NodeAction, { node: string }>): void;
  /** Like the action `kill`, but the member may first shut down. */
  stop: MemberHost['stop'];
  /** A member that has exited by itself stays down. */
  exited(member: string): void;
  hasExited(member: string): boolean;
  countStarts(member: string): number;
  isRunning(member: string): boolean;
  /** Returns the members that must listen before the next one can start. */
  awaited(): string[];
}

interface MemberStatesPorts {
  /** Calls its last argument once the given members listen, unless `isWanted` has become false. */
  whenListening(members: string[], isWanted: () => boolean, then: () => void): void;
  onStart(member: string): void;
}

/** `stages` has all members in their start order, which also holds for restarts. */
export function createMemberStates(
  host: Pick<MemberHost, 'start' | 'end' | 'stop' | 'pause' | 'changeMachine'>,
  stages: readonly (readonly string[])[],
  { whenListening, onStart }: MemberStatesPorts,
): MemberStates {
  const members = new Map(
    stages.flatMap((stage, index) =>
      stage.map((name): [string, MemberStatus] => [
        name,
        { after: stages.slice(0, index).flat(), state: 'down', starts: 0, crashes: 0, pauses: 0 },
      ]),
    ),
  );

  function start(name: string, member: MemberStatus): void {
    const launch = () => {
      member.state = 'running';
      member.starts++;
      publishWork({ started: name });
      host.start(name);
      onStart(name);
      if (member.pauses > 0) host.pause(name, true);
    };
    member.state = 'waiting';
    if (member.after.length === 0) launch();
    else whenListening(member.after, () => member.state === 'waiting', launch);
  }

  return {
    has: (name) => members.has(name),
    startAll() {
      for (const [name, member] of members) start(name, member);
    },
    apply(action) {
      const name = action.node;
      const member = members.get(name)!;
      if (member.state === 'exited') return;
      if (action.do === 'kill') {
        member.crashes++;
        member.state = 'down';
        host.end(name, action.losesPower ? 'power-loss' : 'crash', action.stream);
      } else if (action.do === 'start') {
        if (--member.crashes === 0) start(name, member);
      } else if (action.do === 'machine') {
        host.changeMachine?.(action);
      } else if (action.do === 'pause' || action.do === 'resume') {
        const hasChanged = action.do === 'pause' ? ++member.pauses === 1 : --member.pauses === 0;
        if (hasChanged && member.state === 'running') host.pause(name, member.pauses > 0);
      }
    },
    stop(name, request, then) {
      const member = members.get(name)!;
      member.crashes++;
      member.state = 'down';
      host.stop(name, request, then);
    },
    exited(name) {
      members.get(name)!.state = 'exited';
    },
    hasExited: (name) => members.get(name)!.state === 'exited',
    countStarts: (name) => members.get(name)!.starts,
    isRunning: (name) => members.get(name)!.state === 'running',
    awaited: () => [...members.values()].find(({ state }) => state === 'waiting')?.after ?? [],
  };
}

interface MemberStatus {
  /** The members that must listen before this one starts. */
  after: string[];
  state: 'down' | 'waiting' | 'running' | 'exited';
  starts: number;
  /** The numbers of active faults on this member. */
  crashes: number;
  pauses: number;
}
