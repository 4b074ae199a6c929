import { createHash } from 'node:crypto';
import { TICKET_PREFIX } from '../../../support/secrets/redact.js';

/** What `touchstone join` needs to find a run and to prove that it may start one of its nodes. */
export interface Ticket {
  /** The version of Touchstone that issued the ticket. */
  version: string;
  /** The broker's URL, without credentials. */
  url: string;
  /** Whether the secret is also the broker's password (`ticket`), or the broker is the user's and needs a `login` or not. */
  access: 'ticket' | 'login' | 'open';
  run: string;
  node: string;
  secret: string;
}

/** `join` cannot take part in the run. The message says why, and never contains the ticket. */
export class JoinRefusedError extends Error {
  override name = 'JoinRefusedError';
}

const CHECKSUM_LENGTH = 8;

/** The run and the node become parts of paths and subjects, so they must be plain words. */
const FIELDS = /^\S+ ((?:nats|tls):\/\/[^\s@,/]+) (ticket|login|open) ([a-z0-9]{1,32}) ([\w-]{1,32}) ([0-9a-f]{32})$/;

/** Returns one word that needs no quoting. Every version must keep the checksum last and the version first. */
export function formatTicket({ version, url, access, run, node, secret }: Ticket): string {
  const payload = Buffer.from([version, url, access, run, node, secret].join(' ')).toString('base64url');
  return `${TICKET_PREFIX}${payload}${checksumOf(payload)}`;
}

/** Throws JoinRefusedError unless the text is an intact ticket from this `version` of Touchstone. */
export function parseTicket(text: string, version: string): Ticket {
  const word = text.replace(/\s/g, '');
  if (!word.startsWith(TICKET_PREFIX))
    throw new JoinRefusedError(
      `this is not a ticket. A run with --external prints one for each node, starting with ${TICKET_PREFIX}`,
    );
  const damaged = new JoinRefusedError('the ticket is damaged. Copy the whole of it again from the run.');
  const payload = word.slice(TICKET_PREFIX.length, -CHECKSUM_LENGTH);
  const fields = Buffer.from(payload, 'base64url').toString();
  const [, issuedBy] = /^([\w.+-]{1,40}) /.exec(fields) ?? [];
  if (issuedBy === undefined || !word.endsWith(checksumOf(payload))) throw damaged;
  if (issuedBy !== version)
    throw new JoinRefusedError(
      `the run uses Touchstone ${issuedBy}, but this is ${version}. Install the same version on both machines.`,
    );
  const [, url, access, run, node, secret] = FIELDS.exec(fields) ?? [];
  if (url === undefined || !URL.canParse(url)) throw damaged;
  return { version, url, access: access as Ticket['access'], run: run!, node: node!, secret: secret! };
}

/** The checksum only tells a copying mistake from a wrong ticket. The secret is what cannot be guessed. */
function checksumOf(payload: string): string {
  return createHash('sha256').update(payload).digest('hex').slice(0, CHECKSUM_LENGTH);
}
