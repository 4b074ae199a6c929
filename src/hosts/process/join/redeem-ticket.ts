import { randomBytes } from 'node:crypto';
import type { BrokerAddress } from '../../../nats/address.js';
import { connectNats, isNoResponders, LoginRejectedError, type NatsCredentials } from '../../../nats/client.js';
import { joinSubjects, ticketUser } from '../../../nats/join-users.js';
import { findReachableServer } from '../../../nats/open-url.js';
import { JOIN_REFUSALS, type JoinAnswer, type JoinHello, parseJoinAnswer } from './messages.js';
import { JoinRefusedError, type Ticket } from './ticket.js';

/** The run has admitted this machine. */
export interface JoinGrant {
  system: string;
  mutant: string | undefined;
  url: string;
  /** The login for the control channel. On the user's broker, it is the user's, and the node gets it too. */
  login: NatsCredentials | undefined;
}

const ANSWER_TIMEOUT_MS = 20_000;

/**
 * Presents a ticket to its run. `broker` replaces the ticket's address, and has the login for the user's broker. Rejects
 * with JoinRefusedError.
 */
export async function redeemTicket(
  ticket: Ticket,
  broker: BrokerAddress | undefined,
  self: Omit<JoinHello, 'secret'>,
): Promise<JoinGrant> {
  const { node, secret, access } = ticket;
  const login = access === 'ticket' ? { user: ticketUser(node), password: secret } : broker?.credentials;
  if (access === 'login' && login === undefined)
    throw new JoinRefusedError(
      `the broker at ${ticket.url} needs a login, which a ticket never contains.\nSet TOUCHSTONE_NATS_URL to that URL, with user:password@ or token@ before the host.`,
    );
  // If the run uses TLS, the joining side must not fall back to cleartext.
  const servers = (broker?.servers ?? [ticket.url]).map((server) =>
    ticket.url.startsWith('tls:') ? server.replace(/^nats:/, 'tls:') : server,
  );
  let url: string;
  let answer: JoinAnswer | undefined;
  try {
    url = await findReachableServer({ servers, credentials: login });
    answer = await sendHello(url, login, ticket, { ...self, secret });
  } catch (error) {
    throw new JoinRefusedError(explainFailure(error as Error, ticket));
  }
  if (answer === undefined)
    throw new JoinRefusedError(`no run on ${url} answers to this ticket. Its run has ended, or uses another broker.`);
  if ('refused' in answer) throw new JoinRefusedError(`${JOIN_REFUSALS[answer.refused]}.`);
  return { ...answer, url, login: access === 'ticket' ? answer.login : login };
}

/** Returns undefined if nobody answers. */
async function sendHello(
  url: string,
  login: NatsCredentials | undefined,
  { run, node }: Ticket,
  hello: JoinHello,
): Promise<JoinAnswer | undefined> {
  const subjects = joinSubjects(run, node);
  const inbox = `${subjects.answer}.${randomBytes(8).toString('hex')}`;
  const client = await connectNats(url, login, `touchstone-join-${node}`);
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      timer = setTimeout(resolve, ANSWER_TIMEOUT_MS, undefined);
      client.onEnd(() => resolve(undefined));
      client.onServerError((error) => reject(new Error(`the broker at ${url} refused a request: ${error}`)));
      client.subscribe(inbox, (reply) => resolve(isNoResponders(reply) ? undefined : parseJoinAnswer(reply.data)));
      client.publish(subjects.hello, JSON.stringify(hello), undefined, inbox);
    });
  } finally {
    clearTimeout(timer);
    await client.close();
  }
}

function explainFailure(error: Error, { access }: Ticket): string {
  if (access !== 'ticket') return error.message;
  if (error instanceof LoginRejectedError) return 'the ticket is wrong, or belongs to a run that has ended.';
  return `${error.message}\nThe ticket's run has ended, or this machine cannot reach it. Check the run's --listen and any firewall.`;
}
