import type { UnmatchedPattern } from '../../../history/member-output.js';
import type { Host } from '../../../hosts/host.js';
import type { ConsoleCall, ConsoleReply } from '../adapter/api/console-protocol.js';
import { listMemberGroups, type MembersPlan, memberTimeoutOf } from '../adapter/api/members.js';
import { planMembers } from '../members/cluster-layout.js';
import type { MemberLine } from '../members/member-host.js';
import { createPrintMatcher } from './print-matcher.js';
import { createSharedConsole, type SharedConsole } from './shared-console.js';
import { createLineSplitter, type LineSplitter } from './terminal-lines.js';

/** Turns what members print into events, and serves the adapter's use of their consoles, on any host. */
export interface MemberTerminals {
  /** Called when an incarnation of a member with a terminal starts. */
  open(member: string, life: number, type: (text: string) => void): MemberTerminal;
  serve(call: ConsoleCall, reply: (reply: ConsoleReply) => void): void;
  listUnmatched(): UnmatchedPattern[];
}

export interface MemberTerminal {
  read(bytes: Buffer): void;
  /** Called when the incarnation ends. Its last output may follow. */
  close(): void;
}

export interface MemberTerminalPorts extends Pick<Host, 'now' | 'schedule'> {
  onEvent(line: MemberLine): void;
  /** A request keeps its console for this long, if that is longer than `members.timeout`. */
  requestTimeoutMs?: number;
}

export function createMemberTerminals(plan: MembersPlan, ports: MemberTerminalPorts): MemberTerminals {
  const matchers = new Map(
    listMemberGroups(plan.members).map(({ group, path }) => [
      group,
      createPrintMatcher(group.prints, [...path, 'prints'].join('.')),
    ]),
  );
  const members = new Map(planMembers(plan).map((one) => [one.name, one]));
  const latest = new Map<string, { splitter: LineSplitter; shared: SharedConsole }>();
  /** A session stays with one incarnation, because the next one does not answer what was typed before. */
  const consolesBySession = new Map<string, SharedConsole | undefined>();
  const maxTurn = Math.max(memberTimeoutOf(plan.members), (ports.requestTimeoutMs ?? 0) * 1e6);

  return {
    open(member, life, type) {
      const splitter = createLineSplitter();
      const shared = createSharedConsole({ ...ports, member, splitter, type, maxTurn });
      const planned = members.get(member)!;
      const matcher = matchers.get(planned.group)!;
      latest.set(member, { splitter, shared });
      return {
        read(bytes) {
          const lines = splitter.add(bytes);
          for (const event of matcher.match(lines, planned)) ports.onEvent({ member, life, isPrinted: true, ...event });
          shared.read(lines);
        },
        close: shared.close,
      };
    },
    serve(call, reply) {
      const key = `${call.console} ${call.session}`;
      const shared = consolesBySession.get(key) ?? latest.get(call.console)?.shared;
      if (call.do === 'end') consolesBySession.delete(key);
      else consolesBySession.set(key, shared);
      if (shared !== undefined) shared.serve(call, reply);
      else reply({ consoleReply: call.id, error: `${call.console} has not started` });
    },
    listUnmatched: () =>
      [...matchers].flatMap(([group, matcher]) => {
        const own = [...latest].filter(([member]) => members.get(member)!.group === group);
        return matcher.listUnmatched(own.map(([, { splitter }]) => splitter.unfinished().text));
      }),
  };
}
