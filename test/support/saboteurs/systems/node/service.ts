import type { Handlers, NodeContext } from '../../../../../src/hosts/node-api/program.js';
import type { Blueprint, Fields } from '../blueprint.js';

/** How many updates of each origin a node has applied. It is also the session token. */
export type Clock = Record<string, number>;

/** A client's request, in the checks' names. */
export interface Command {
  /** Equal for the copies of one request. */
  id: string;
  kind: string;
  args: Fields;
  token?: Clock | undefined;
  /** For holds: the time at which its owner executes it. */
  nowMs?: number;
}

/** The fields of a reply, in the checks' names, or the code of an error. */
export interface Outcome {
  fields?: Fields;
  code?: number;
  token?: Clock;
}

/** The part of a node behind its names: an architecture with its data, or a protocol. */
export interface Service {
  execute(command: Command, respond: (outcome: Outcome) => void): void;
  /** For the messages between nodes. */
  handlers: Handlers;
}

export type StartService = (node: NodeContext, system: Blueprint, balances: Record<string, number>) => Service;

/** With the sabotages "has a split brain" and "skips a message", a node waits only this long for another. */
export const GIVE_UP_MS = 300;

export const listNodes = (node: NodeContext): string[] => [node.id, ...node.peers].sort();

/** Calls `action` now, and again at growing intervals until `isDone`. */
export function repeatUntil(node: NodeContext, intervalMs: number, isDone: () => boolean, action: () => void): void {
  if (isDone()) return;
  action();
  const nextMs = Math.max(intervalMs, Math.min(2 * intervalMs, 2000));
  node.after(intervalMs, () => repeatUntil(node, nextMs, isDone, action));
}
