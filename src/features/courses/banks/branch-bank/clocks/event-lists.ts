import { type BranchHistoryBuilder, outputBranchName, outputCustomerName } from '../history-builder.js';
import { lookupList, lookupNumber, lookupText } from '../json-fields.js';
import type { TolerantValue } from '../tolerant-json.js';
import type { ProcessEventLists } from './interleave.js';
import { type ListedClockEvent, parseListedEvent } from './listed-event.js';
import type { BranchInputRequest } from './request-events.js';

/** The three lists of a phase 2 output. */
export interface ClockEventLists extends ProcessEventLists {
  /** The combined list of all events, each with its owner. Undefined if the output does not have this list. */
  all: { owner: string; event: ListedClockEvent }[] | undefined;
}

/**
 * Reads the lists, regardless of their order and of how they are split into files. Reports entries that do not match
 * the input.
 */
export function readClockEventLists(
  values: readonly TolerantValue[],
  branchIds: ReadonlySet<number>,
  customerIds: ReadonlySet<number>,
  requests: ReadonlyMap<number, BranchInputRequest>,
  { reportUnreadable: reportError, reportMisnamed }: Pick<BranchHistoryBuilder, 'reportUnreadable' | 'reportMisnamed'>,
): ClockEventLists {
  const customers = new Map<number, ListedClockEvent[]>();
  const branches = new Map<number, ListedClockEvent[]>();
  let all: ClockEventLists['all'];

  for (const value of values) {
    const id = lookupNumber(value, 'id');
    const type = lookupText(value, 'type')?.toLowerCase();
    if (id === undefined || (type !== 'customer' && type !== 'branch' && type !== 'bank')) {
      reportError('an output entry has no id, or its type is neither customer nor branch', value.line);
      continue;
    }
    const owner = type === 'customer' ? outputCustomerName(id) : outputBranchName(id);
    const events = lookupList(value, 'events');
    if (events === undefined) {
      const event = parseListedEvent(value, owner, reportError, reportMisnamed);
      all ??= [];
      if (event !== undefined) all.push({ owner, event });
      continue;
    }
    const list = type === 'customer' ? customers : branches;
    if (!(type === 'customer' ? customerIds : branchIds).has(id)) {
      reportError(`the output lists ${owner}, which is not in the input`, value.line);
      continue;
    }
    if (list.has(id)) reportError(`${owner} is listed twice`, value.line);
    const valid = events
      .flatMap((event) => parseListedEvent(event, owner, reportError, reportMisnamed) ?? [])
      .filter((event) => matchesInput(event, owner));
    list.set(id, [...(list.get(id) ?? []), ...valid]);
  }
  return { customers, branches, all };

  function matchesInput(event: ListedClockEvent, owner: string): boolean {
    const request = requests.get(event.request);
    if (request === undefined) {
      reportError(`${owner} lists request ${event.request}, which is not in the input`, event.line);
      return false;
    }
    const partners = event.role === 'request-send' || event.role === 'request-receive' ? customerIds : branchIds;
    if (!partners.has(event.partner)) {
      reportError(
        `${owner} lists an event of request ${event.request} whose peer ${event.partner} is not in the input`,
        event.line,
      );
      return false;
    }
    if (request.interface !== event.interface) {
      reportError(
        `${owner} lists request ${event.request} as "${event.interface}", but the input has "${request.interface}"`,
        event.line,
      );
    }
    return true;
  }
}
