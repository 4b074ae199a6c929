import type { TrafficProtocol } from '../../history/exchange.js';

/** What one line of an explanation says, as plain text. */
export interface LineText {
  /** The actor, the route of a message such as `n1 → n2`, or `fault`. It is empty for an event of the run. */
  subject: string;
  text: string;
  /** Takes the place of `text` on a page, where a statement need not be cut to fit a line. */
  pageText?: string;
  /** The circumstances, such as `on a timer`. */
  context: string[];
  /** What was unusual, such as `lost (partition)`. */
  warnings: string[];
}

/** One step of what led to a violation. specs/report.schema.json describes the fields. */
export interface ExplanationStep extends LineText {
  kind: 'fault' | 'message' | 'arrival' | 'operation' | 'event' | 'log' | 'exchange';
  events: number[];
  /** In ns. Absent if the history has no clock. */
  time?: number;
  /** The numbers of the violation's own steps that cite it, with those steps in time order. */
  proves: number[];
  /** For a message that did not reach each receiver at once. */
  outcome?: 'lost' | 'late';
  /** For the last message that a node handled before an event of the witness: that event. */
  handledBefore?: number;
  /** For an `exchange`: its index in the captured traffic, and its route. `from` names a client in place of its machine. */
  exchange?: { index: number; protocol: TrafficProtocol; from: string; to: string };
  /** Decides which steps fit on one screen. Steps with 0 never do, and those with one value belong together. */
  relevance: number;
}

/** The relevance of the steps that are not scored. A message or local event scores between 1 and about 30. */
export const RELEVANCE = {
  evidence: 100,
  /** The cause of a finding of the comparison, which is shown even if the screen is full. */
  cause: 90,
  furtherCause: 44,
  firstError: 47,
  fault: 46,
  lastRequest: 45,
  newLine: 43,
  input: 40,
  traffic: 29,
  splitData: 28,
  memberState: 21,
  memberLoss: 17.5,
  log: 14,
  heldData: 10.5,
  bystanderLog: 6,
  minorTraffic: 5,
  none: 0,
} as const;

/** Whether exchanges stand for the operations, as they do in the explanation of a service's failure. */
export function isExplainedByTraffic(steps: readonly ExplanationStep[]): boolean {
  return steps.some(({ kind, events }) => kind === 'exchange' && events.length > 0);
}

/** What led to a violation. Every output renders these steps. */
export interface ViolationExplanation {
  /** The number that `--violation` takes. */
  violation: number;
  /** The violations that probably have the same cause, and that it explains too. */
  related: number[];
  steps: ExplanationStep[];
}

/** Returns a step's text with its notes, without its subject. */
export function formatStepText({
  text,
  context,
  warnings,
  handledBefore,
}: LineText & Pick<ExplanationStep, 'handledBefore'>): string {
  const notes = [
    ...warnings,
    ...context,
    ...(handledBefore === undefined ? [] : [`last input before #${handledBefore}`]),
  ];
  return notes.length === 0 ? text : `${text} [${notes.join('; ')}]`;
}
