import { basename } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { PrintedException } from '../../../history/member-output.js';
import { splitStamp } from '../../../hosts/sim/stamped-log.js';
import { type ChainedException, placeException, readExceptionChains } from '../../../support/text/exception-chains.js';
import { truncateText } from '../../../support/text/format-text.js';
import { MAY_HAVE_TRACE, readStackTraces } from '../../../support/text/stack-traces.js';

/** A correct program may print these when its peer is killed. */
const LOST_CONNECTION = /Connection ?(?:reset|refused|aborted)|Broken ?pipe|ECONN|EPIPE|\bEOF/i;
const MAX_MESSAGE_LENGTH = 160;

/** Returns the first exception in a member's log. A thread may die of one while its process lives on. A lost connection counts only if there is no other. */
export function findPrintedException(member: string, log: string): PrintedException | undefined {
  if (!MAY_HAVE_TRACE.test(log)) return undefined;
  const lines = stripVTControlCharacters(log)
    .split(/\r*\n/)
    .map((line) => splitStamp(line).text);
  const traces = readStackTraces(lines);
  const chosen = traces.find(({ message }) => !LOST_CONNECTION.test(message)) ?? traces[0];
  if (chosen === undefined) return undefined;
  const isChosen = ({ message }: ChainedException) => message.startsWith(chosen.message);
  const chain = readExceptionChains(lines).find((one) => one.some(isChosen));
  const { place, isOwn } = chain ? placeException(chain) : {};
  return {
    member,
    message: truncateText(chosen.message, MAX_MESSAGE_LENGTH),
    // The folder differs between machines, and a history must not.
    location: isOwn ? place! : `${basename(chosen.file)}:${chosen.line}`,
    ...(LOST_CONNECTION.test(chosen.message) && { isLostConnection: true }),
  };
}
