import type { LostReply } from '../../../history/lost-replies.js';
import type { MemberDiskError, MemberLoss } from '../../../history/member-losses.js';
import type { MemberOutputGaps } from '../../../history/member-output.js';
import type { MachineChange } from '../../../system/faults/fault.js';
import type { PacketExchanges } from '../../simulators/network/exchanges.js';
import type { MemberChannel, MemberFault, StopRequest } from '../adapter/api/members.js';
import type { Migration } from '../adapter/api/migration.js';

/**
 * The part of a host that runs the servers of a cluster, and a process of their adapter. It makes no decision:
 * src/features/clusters/supervision does that, identically for every host.
 *
 * A change may take time. Those of one member take effect in call order, and so do those of the network. No callback runs
 * during the call that passes it. If a change fails, the host reports the run as broken.
 */
export interface MemberHost {
  /** Whether real members talk through proxies, which decode their traffic. A proxy accepts connections before its member does. */
  hasProxies?: boolean;
  /** Starts the adapter's process. It is the first call. */
  open(listener: MemberListener): void;
  /** Writes each member's files and runs its `install` command, for at most `timeout` ns. */
  install(timeout: number): void;
  /** Called when all members have just been installed, and are down. */
  migrate(migration: Migration): void;
  start(member: string): void;
  /** Kills a member, if it is running. After a crash it keeps all its writes, and after a power loss it may lose unsynced ones. */
  end(member: string, how: 'crash' | 'power-loss', stream?: number): void;
  /** Sends a member a signal, and kills it if it is overdue. One that has exited by itself may then start again. */
  stop(member: string, request: StopRequest, then: (isOverdue: boolean) => void): void;
  /** Only the simulator has this. */
  failover?: FailoverHost;
  /** Empties the folder of a member that is down, and installs it again. `then` gets the number of its next incarnation. */
  reinstall(member: string, options: Reinstallation, then: (life: number) => void): void;
  /** Gives a member that is down the settings of `members.upgrade`, and rewrites the `files` that they change. */
  upgrade(member: string): void;
  pause(member: string, paused: boolean): void;
  /** Begins or ends a fault on a member's machine. In real time, those are only `lose-reply` and `lose-request`. */
  changeMachine?(change: MachineChange): void;
  /** Cuts exactly these channels, and restores all others. */
  cut(channels: readonly MemberChannel[]): void;
  /** Called once the members serve requests. Runs `outside.setup`. */
  finishStartup(): void;
  /** Calls `then` when all changes so far have taken effect. */
  whenApplied(then: () => void): void;
  /** Called before the changes that begin a fault. The returned function is called before those that end it. */
  measure?(fault: MemberFault): (then: (hits: number | undefined) => void) => void;
  /** Sends an AdapterCall, as a line of JSON without its line break. */
  sendToAdapter(line: string): void;
  /** Returns the lines that other processes of the adapter have written since the last call, if there are such processes. */
  pollAdapters?(): string[];
  /** Yields what the members have added to the files of MEMBER_EVENT_VARIABLES since the last call, and their printed events. */
  pollEvents(): Iterable<MemberLine>;
  /** Puts an event from the traffic behind those that the member has written so far. Ignores any other machine. */
  addCapturedEvent?(member: string, text: string): void;
  /** Called at the end, after `pollEvents`. */
  findOutputGaps(): MemberOutputGaps;
  /** Only the simulator sees packets. */
  exchanges?: Pick<PacketExchanges, 'restart' | 'startOf'>;
  /** Returns the members that listen on one of their TCP ports, as far as that can be seen without connecting. */
  listListening(): string[];
  /** Returns for how many ns each of the members' threads has waited for a CPU. It is costly, and only real members have it. */
  readCpuWaits?(): ReadonlyMap<number, number>;
  /** Returns the stores that may still turn out to be foreign servers. The simulator lets no member reach one. */
  listUnproven?(): string[];
  /** Returns undefined if the host cannot see that. */
  findNetworkUse(member: string): NetworkUse | undefined;
  /** Returns the files that each member has been seen to execute. */
  executables(): Record<string, string[]>;
  /** Adds the files that a member executes now. Only a host that does not see each start of a program has this. */
  noteExecutables?(member: string): void;
  /** Returns sentences about why the members may not serve requests, such as the end of a log. */
  explainNoService(member?: string): string;
  /** Returns advice, on a line of its own, for a member that has exited during the startup. */
  explainEarlyExit?(why: string): string;
}

/** The network activity of a member that listens on no TCP port. */
export interface NetworkUse {
  hasConnected: boolean;
  hasUdpPort: boolean;
}

export interface FailoverHost {
  /** Runs one of a group's `failover` commands, for at most `timeout` ns. A group runs one at a time. */
  run(step: 'demote' | 'promote', change: PrimaryChange, timeout: number, then: (error?: string) => void): void;
  /** Makes the group's host name lead to the new primary. */
  moveName(change: PrimaryChange): void;
}

/** `from` and `to` are members of the group. */
export type PrimaryChange = Record<'group' | 'from' | 'to', string>;

export interface Reinstallation {
  /** See TemplateScope. A member that has joined once keeps that command. */
  isJoining: boolean;
  /** For `install`, in ns. */
  timeout: number;
}

/** A line of a member's event file. */
export interface MemberLine {
  member: string;
  /** The member's incarnation, from 1. */
  life: number;
  text: string;
  /** Set if `text` is the event for a line that the member printed. */
  isPrinted?: boolean;
  /** Set if `text` is the event for a message in the member's traffic. */
  isCaptured?: boolean;
  /** Set if the file cannot be read. It completes a sentence whose subject is the member. */
  problem?: string;
}

export interface MemberListener {
  /** A member has exited by itself. `why` has its status and its last output. */
  exited(member: string, why: string): void;
  /** A fault ends a member. Only the simulator knows what that interrupts. */
  wentDown(loss: MemberLoss): void;
  /** One end has closed or reset a connection. Called only if the traffic is decoded. */
  connectionClosed?(connection: number): void;
  /** A real member has a connection that no proxy sees. `why` includes the remedy. */
  bypassedProxy?(why: string): void;
  /** Redis or NATS has refused a real member that did not log in. `why` includes the remedy. */
  refusedLogin?(why: string): void;
  /** A simulated member's disk has reported an error. */
  diskFailed(error: MemberDiskError): void;
  /** A fault has discarded a member's reply. */
  lostReply(reply: LostReply): void;
  /** Returns whether the run waits for the reply to an AdapterCall. */
  isAdapterCalled(): boolean;
  /** `pollEvents` has new lines. Only the simulator reports that, so that events have their exact times. */
  wroteEvents?(): void;
  /** The adapter's process has written a line. See AdapterOutput. */
  adapterWrote(line: string): void;
}
