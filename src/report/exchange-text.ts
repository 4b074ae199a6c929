import { ADAPTER_NAME } from '../history/event.js';
import type { TrafficExchange } from '../history/exchange.js';
import { escapeTerminal } from './escape.js';
import { formatTimestamp } from './format.js';

/** The name of the lane in which a list of traffic has all clients. */
export const CLIENTS_LANE = 'clients';

export function nameMachine(machine: string): string {
  return machine === ADAPTER_NAME ? CLIENTS_LANE : machine;
}

/** Says what became of an exchange that did not complete. */
export function describeExchangeOutcome({ arrival, outcome }: TrafficExchange): string | undefined {
  if (arrival === undefined) return 'never arrives';
  return outcome === 'reply-lost' ? 'reply lost' : outcome === 'unanswered' ? 'no reply' : undefined;
}

/** Returns the request, the reply and the outcome as one line, escaped for a terminal. */
export function formatExchange(exchange: TrafficExchange): string {
  const { request, reply } = exchange;
  const outcome = describeExchangeOutcome(exchange);
  return escapeTerminal(
    `${request}${reply === undefined ? '' : ` ⇒ ${reply}`}${outcome === undefined ? '' : ` [${outcome}]`}`,
  );
}

/** Returns all that is known about an exchange, under headings. The texts are escaped for a terminal, except for line breaks. */
export function listExchangeDetails(exchange: TrafficExchange): [heading: string, text: string][] {
  const { protocol, connection, request, reply, details, start, arrival, replied, end } = exchange;
  const times = Object.entries({ sent: start, arrived: arrival, answered: replied, 'reply arrived': end }).flatMap(
    ([name, time]) => (time === undefined ? [] : `${name} at ${formatTimestamp(time)}`),
  );
  const course = [`${protocol}, connection ${connection}`, ...times, describeExchangeOutcome(exchange) ?? []].flat();
  return Object.entries({ Request: request, Reply: reply, Timing: course.join('\n'), Details: details }).flatMap(
    ([heading, text]) => (text === undefined ? [] : [[heading, text.split(/\r?\n/).map(escapeTerminal).join('\n')]]),
  );
}
