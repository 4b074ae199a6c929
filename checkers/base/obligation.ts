/**
 * Whatever a scenario, a system file or a flag asks for is an obligation. It is open until events meet or violate it, or
 * excuse it. `decide` turns a list of obligations into a verdict, for one run as for many, and nothing else does.
 */

/** A report gives the first required obligation that is open, in this order, as the reason for an unknown verdict. */
export const OBLIGATION_KINDS = [
  'search',
  'final-reads',
  'named-check',
  'answers',
  'effect',
  'property',
  'check',
  'load',
  'recovery',
  'final-state',
  'safety',
  'completion',
  'serving',
  'snapshot',
  'member-exit',
  'election',
  'reported-events',
  'action',
  'fault',
  'fault-effect',
  'rule',
  'workload',
  'expectation',
] as const;

export type ObligationKind = (typeof OBLIGATION_KINDS)[number];

export const OBLIGATION_STATES = ['met', 'violated', 'excused', 'open'] as const;

export interface Obligation {
  kind: ObligationKind;
  /** What was asked for, as a clause. It identifies the obligation across seeds. */
  what: string;
  /** `FILE:LINE`, a flag, or a key of the scenario such as `faults[0]`, which a report replaces with its line. */
  source: string;
  state: (typeof OBLIGATION_STATES)[number];
  /** Whether it counts for the verdict. Otherwise it is a note. */
  required: boolean;
  /** What happened instead, and how to meet or waive it. If it is met, this qualifies that. */
  why?: string | undefined;
  /** `why` without what varies between seeds, if anything does. */
  group?: string | undefined;
  /**
   * What a search makes of a run that leaves it open:
   * - `chance`: nothing, provided that another run meets it.
   * - `timing`: up to half of the runs may be like that.
   * - `starvation`: the same, but only if their faults are generated.
   * - `defect`: one such run leaves the search undecided, however little it exercised.
   */
  cause?: 'chance' | 'timing' | 'starvation' | 'defect' | undefined;
  /** It explains why others are open, so it precedes those of any kind. */
  isRootCause?: boolean | undefined;
  /** A search must meet it in some run, even if this run need not. */
  isRequiredOnce?: boolean | undefined;
  /** A whole suite must meet it in some run, even if no scenario of the suite need. */
  isRequiredInSuite?: boolean | undefined;
  /** It needs no note, because another part of the report shows it or the user cannot act on it. */
  isQuiet?: boolean | undefined;
  /** The property that `--black-box` has assumed in its place. */
  assumes?: string | undefined;
}

/** Returns the verdict, and the obligation that keeps it from being a pass. An empty list shows nothing, so it is unknown. */
export function decide<One extends Pick<Obligation, 'state' | 'required'>>(
  obligations: readonly One[],
): { verdict: 'pass' | 'fail' | 'unknown'; reason?: One | undefined } {
  const violated = obligations.find(({ state, required }) => required && state === 'violated');
  if (violated !== undefined) return { verdict: 'fail', reason: violated };
  const reason = obligations.find(isBlocking);
  return { verdict: reason === undefined && obligations.length > 0 ? 'pass' : 'unknown', reason };
}

export function isBlocking({ state, required }: Pick<Obligation, 'state' | 'required'>): boolean {
  return required && state === 'open';
}

/** Whether it is required, and open for a reason that neither faults nor another seed can make up for. */
export function isDefect(obligation: Obligation): boolean {
  return isBlocking(obligation) && obligation.cause === 'defect';
}

export function isNote({ state, required, why, isQuiet }: Obligation): boolean {
  return why !== undefined && !isQuiet && state !== 'violated' && !isBlocking({ state, required });
}

export type ObligationDetails = Partial<Omit<Obligation, 'kind' | 'what' | 'source' | 'state' | 'why'>>;

/** Returns the ways in which an obligation can end. `note` leaves it open without requiring it. */
export function obligate(kind: ObligationKind, what: string, source: string, required = true) {
  const end = (state: Obligation['state'], why: string, details?: ObligationDetails): Obligation => ({
    kind,
    what,
    source,
    state,
    required,
    why,
    ...details,
  });
  return {
    met: (): Obligation => ({ kind, what, source, state: 'met', required }),
    open: (why: string, details?: ObligationDetails) => end('open', why, details),
    note: (why: string, details?: ObligationDetails) => end('open', why, { ...details, required: false }),
    excused: (why: string, details?: ObligationDetails) => end('excused', why, details),
    violated: (why: string) => end('violated', why, { required: true }),
  };
}

/** Returns the obligation for something that is left to chance. */
export function noteOccurrence(name: string, source: string, hasOccurred: boolean): Obligation {
  const obligation = obligate('workload', `${name} occurs`, source, false);
  return hasOccurred ? obligation.met() : obligation.note(`${name} never occurred`, { cause: 'chance' });
}

/** Returns the element of `obligations` in `--json`. */
export function obligationToJson({ what, source, state, required, kind, why }: Obligation): object {
  return { what, source, state, required, kind, why };
}

export function sortObligations(obligations: readonly Obligation[]): Obligation[] {
  const rankOf = ({ kind, isRootCause }: Obligation) => (isRootCause ? -1 : OBLIGATION_KINDS.indexOf(kind));
  return obligations.toSorted((a, b) => rankOf(a) - rankOf(b));
}
