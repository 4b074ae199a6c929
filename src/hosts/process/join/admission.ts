import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Broker } from '../../../nats/broker.js';
import type { NatsClient } from '../../../nats/client.js';
import { joinSubjects } from '../../../nats/join-users.js';
import { VERSION } from '../../../support/package-root.js';
import type { NodeCommand } from '../node-command.js';
import { DEFAULT_JOIN_TIMEOUT_MS, type ExternalNodes, type Invitation, type JoinEvent } from './external-nodes.js';
import { connectJoinedMachine, type JoinedMachine } from './joined-machine.js';
import { JOIN_REFUSALS, type JoinAnswer, type JoinHello, parseJoinHello } from './messages.js';
import { formatTicket } from './ticket.js';

export interface AdmissionOptions {
  broker: Broker;
  run: string;
  system: string;
  /** The file that defines the system, unless it is built in. It is never sent to a machine that joins. */
  systemFile?: string | undefined;
  nodes: readonly { id: string; run: NodeCommand }[];
  external?: ExternalNodes | undefined;
  onJoin?: ((event: JoinEvent) => void) | undefined;
  /** Receives one-line status updates while nodes are missing. */
  onProgress?: ((text: string) => void) | undefined;
  /** Ends the wait for external nodes. */
  signal?: AbortSignal | undefined;
}

/** The machines of a run's external nodes. */
export interface JoinedMachines {
  get(node: string): JoinedMachine | undefined;
  /** Returns for how long in total some machine's heartbeats have been late, in ns. It never decreases. */
  overdueTime(): number;
  dismiss(): void;
}

const PROGRESS_EVERY_MS = 1000;

/**
 * Issues a ticket for each external node and waits until all have joined. Rejects after the timeout, on an interrupt, or
 * if a machine is lost meanwhile. Later losses go to `onLost`. Tickets are refused for as long as `client` is open.
 */
export async function admitMachines(
  client: NatsClient,
  options: AdmissionOptions,
  onLost: (problem: string) => void,
): Promise<JoinedMachines> {
  const { broker, run, system, external, onJoin, onProgress, signal } = options;
  const { nodes = [], timeoutMs = DEFAULT_JOIN_TIMEOUT_MS } = external ?? {};
  const machines = new Map<string, JoinedMachine>();
  const missing = new Set(nodes);
  const overdue = createStopwatch();
  const joined: JoinedMachines = {
    get: (node) => machines.get(node),
    overdueTime: overdue.elapsed,
    dismiss() {
      for (const machine of machines.values()) machine.dismiss();
    },
  };
  if (nodes.length === 0) return joined;

  const urls = broker.publicUrls ?? [broker.url];
  const access = broker.joinUsers !== undefined ? 'ticket' : broker.harness === undefined ? 'open' : 'login';
  const listMissing = () => [...missing].join(', ');
  let endWait: (problem?: string) => void = () => {};
  const waited = new Promise<string | undefined>((resolve) => (endWait = resolve));

  function invite(node: string): Invitation {
    const program = options.nodes.find(({ id }) => id === node)!.run;
    const users = broker.joinUsers?.get(node);
    const secret = users?.ticket.password ?? randomBytes(16).toString('hex');
    const subjects = joinSubjects(run, node);

    function answer(hello: JoinHello | undefined): JoinAnswer {
      if (hello === undefined || !isSameSecret(hello.secret, secret)) return { refused: 'wrong' };
      if (machines.has(node)) return { refused: 'used' };
      if (('command' in program || options.systemFile !== undefined) && !hello.hasOwnProgram)
        return { refused: 'program' };
      machines.set(node, connect(node, hello));
      const login = users && { user: users.session.user, password: users.session.password };
      return { system, mutant: 'mutant' in program ? program.mutant : undefined, login };
    }

    client.subscribe(subjects.hello, ({ data, reply = '' }) => {
      // The harness may publish anywhere, so it must not let the sender choose any subject.
      if (!reply.startsWith(subjects.answer) || !/^\.\w{1,64}$/.test(reply.slice(subjects.answer.length))) return;
      const result = answer(parseJoinHello(data));
      client.publish(reply, JSON.stringify(result));
      if ('refused' in result) onJoin?.({ kind: 'refused', node, why: JOIN_REFUSALS[result.refused] });
    });
    const ticket = formatTicket({ version: VERSION, url: urls[0]!, access, run, node, secret });
    return { node, ticket, systemFile: options.systemFile, ...('command' in program && { command: program.command }) };
  }

  function connect(node: string, { machine, hasOwnProgram }: JoinHello): JoinedMachine {
    return connectJoinedMachine(client, {
      run,
      node,
      machine,
      sendsCredentials: access === 'ticket',
      onOverdueChange: () => overdue.setRunning([...machines.values()].some((each) => each.isOverdue())),
      onLost: (problem) => (missing.size > 0 ? endWait(problem) : onLost(problem)),
      onReady() {
        missing.delete(node);
        onJoin?.({ kind: 'joined', node, machine, hasOwnProgram, missing: [...missing] });
        if (missing.size === 0) endWait();
      },
    });
  }

  const invitations = nodes.map(invite);
  await client.flush();
  onJoin?.({ kind: 'invited', invitations, urls, needsLogin: access === 'login', timeoutMs });
  const interrupt = () => endWait(`interrupted while waiting for ${listMissing()} to join`);
  const timeout = setTimeout(
    () => endWait(`${listMissing()} did not join within ${timeoutMs / 1000} s (--join-timeout)`),
    timeoutMs,
  );
  const ticker = setInterval(() => onProgress?.(`waiting for ${listMissing()} to join`), PROGRESS_EVERY_MS);
  client.onEnd((why) => endWait(`the connection to the NATS broker at ${broker.url} ended: ${why}`));
  if (signal?.aborted) interrupt();
  signal?.addEventListener('abort', interrupt);
  const problem = await waited;
  clearTimeout(timeout);
  clearInterval(ticker);
  signal?.removeEventListener('abort', interrupt);
  if (problem === undefined) return joined;
  joined.dismiss();
  throw new Error(problem);
}

function isSameSecret(given: string, expected: string): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(given), digest(expected));
}

function createStopwatch(): { setRunning(isRunning: boolean): void; elapsed(): number } {
  let total = 0;
  let since: number | undefined;
  const elapsed = () => total + (since === undefined ? 0 : Math.round((performance.now() - since) * 1e6));
  return {
    elapsed,
    setRunning(isRunning) {
      total = elapsed();
      since = isRunning ? performance.now() : undefined;
    },
  };
}
