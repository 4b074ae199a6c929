import { parseExactJson } from '../../../../history/json/exact-json.js';
import type { MisspelledExport } from '../../../../history/member-output.js';
import type { StoreChange } from '../../../../history/trial-events.js';
import type { Body } from '../../../../hosts/node-api/message.js';
import type { HealthCheck } from './members.js';

/** The JSON lines between a run and a process of its adapter, other than the clients' messages. */

export type AdapterCall =
  /** Returns AdapterFeatures. `hasTrials` prepares for StateCall. */
  | { hook: 'load'; hasTrials?: boolean }
  | { hook: 'prepare' | 'recovered' }
  /** Returns a member's name, or nothing. */
  | { hook: 'leader'; shard?: string | undefined }
  /** Sends a read to every member. Fails if one refuses the connection, or if none answers. */
  | { hook: 'probe'; request: Body }
  | HealthCall
  | OperatorCall
  | StateCall;

export interface HealthCall extends Required<HealthCheck> {
  hook: 'check-health';
  member: string;
  timeoutMs: number;
}

/** The ID counters that stay where they were before a save: the sequences that fill no column, or all. */
export type UnmovedCounters = 'standalone' | 'all';

/** `group` is missing for the members that serve clients. */
export type GroupChange = StoreChange & { group?: string | undefined };

/** These concern the groups that have `state`, and the adapter's variables. All but reading, writing and hurrying close the clients' connections. */
export type StateCall =
  /**
   * Returns `{omissions: string[]}`, with noun phrases for what cannot be compared. The ID counters that it moves start `idOffset`
   * further into their ranges, so that two starts can hand out different IDs.
   */
  | { hook: 'save-state'; unmoved?: UnmovedCounters | undefined; idOffset?: number | undefined }
  /** Returns a GroupChange for each part that differs from the state that was last saved, marked or rewound to. */
  | { hook: 'read-state' }
  /**
   * Replaces the one row in `removed` with the one in `added`, or inserts that if `removed` is empty. Both have the form that a read
   * returns. The next read shows the write, and a restore undoes it. Fails if the store cannot write such a row.
   */
  | { hook: 'write-state'; group?: string | undefined; change: StoreChange }
  /** After an error, the stores are in an unknown state until the members have been wiped. */
  | { hook: 'restore-state'; unmoved?: UnmovedCounters | undefined }
  /**
   * Adds a mark, and forgets the save. Marks are numbered from 0. Returns what a save does. Unlike a save, it leaves the ID counters
   * where they are, except that marks after the first move the sequences from which clients cache blocks of IDs.
   */
  | { hook: 'mark-state'; idOffset?: number | undefined }
  /**
   * Restores a mark with its ID counters, except those sequences. Forgets the later marks and the save. An error has the same
   * consequence as in a restore.
   */
  | { hook: 'rewind-state'; mark: number }
  /** Asks the brokers to deliver these messages again at once. */
  | { hook: 'hurry-state'; receipts: string[] }
  /** Follows a wipe of all members. Forgets the marks and the save, and gives the variables the values that they had after loading. */
  | { hook: 'reset-state' };

/** `name` is that of an action. */
export interface OperatorCall {
  hook: 'action' | 'leave' | 'join';
  member: string;
  name?: string;
}

/** Which optional functions an adapter has. */
export interface AdapterFeatures {
  leader: boolean;
  recovered: boolean;
  actions?: string[];
  /** Set if it has `leave` and `join`. */
  replaces?: true;
  /** What is wrong with `actions`, or with `leave` and `join`. That matters only to a run that needs them. */
  mistakes?: Partial<Record<'action' | 'replace', string>>;
  misspellings?: MisspelledExport[];
}

/** Returns why the adapter cannot perform a kind of fault, as a clause followed by the remedy. */
export function whyAdapterLacks(kind: string, { actions, replaces, mistakes }: AdapterFeatures): string | undefined {
  if (kind === 'action' && actions === undefined)
    return mistakes?.action ?? 'the adapter has no actions. Add "actions: {NAME(cluster, member) {...}}" to it';
  if (kind === 'replace' && replaces === undefined)
    return mistakes?.replace ?? 'the adapter needs the functions "leave" and "join"';
  return undefined;
}

/** The adapter gives up before the client does, because only the adapter knows whether the request was sent. */
export const ADAPTER_SHARE_OF_TIMEOUT = 0.8;

/** How long `load` may take, in ns. */
export const ADAPTER_LOAD_TIMEOUT = 30e9;

export interface AdapterReply {
  value?: unknown;
  error?: string;
  /** The member that the error concerns, if it concerns only one. */
  member?: string;
  /** Set if a probe has failed although a member could be reached. */
  isReachable?: boolean;
  /** Set if the error of an OperatorCall may be a programming error. */
  isSuspect?: boolean;
}

/** What the adapter says about itself. The node protocol has no way to say that the test is broken. */
export type AdapterNotice =
  | { adapter: 'mistake'; text: string }
  /** A reply to this type of request is beyond a limit of Touchstone. The client gets none, and the run is undecided. */
  | { adapter: 'limit'; type: string; text: string }
  /** Advice for the user, which changes nothing. */
  | { adapter: 'note'; text: string }
  /** A request has ended with what is either a programming error, or a reaction to a server's unusual response. */
  | { adapter: 'suspect'; type: string; text: string }
  /** This type of request has succeeded for the first time. */
  | { adapter: 'served'; type: string };

/** `adapter` must be the first key. */
export type AdapterOutput = AdapterNotice | ({ adapter: 'reply'; id: number } & AdapterReply);

/** Returns undefined for any other line, because a program that the adapter starts may write to the same pipe. */
export function parseAdapterOutput(line: string): AdapterOutput | undefined {
  try {
    return line.startsWith('{"adapter":') ? parseExactJson(line) : undefined;
  } catch {
    return undefined;
  }
}
