import { formatCommandLine } from '../../app/options/command-line.js';
import type { JoinEvent } from '../../hosts/process/join/external-nodes.js';
import { quoteShellWord } from '../../report/escape.js';
import { redactUrls } from '../../support/secrets/redact.js';

/** Returns the lines about external nodes. They are the only place that shows tickets. */
export function formatJoinEvent(event: JoinEvent, program: readonly string[]): string[] {
  if (event.kind === 'refused') return [`Refused a join as ${event.node}: ${event.why}.`];
  if (event.kind === 'joined') {
    const { node, machine, hasOwnProgram, missing } = event;
    const waiting = missing.length === 0 ? '' : ` Waiting for ${missing.join(', ')}.`;
    return [`${node} joined from ${machine}${hasOwnProgram ? ' with its own program' : ''}.${waiting}`];
  }
  const { invitations, urls, needsLogin, timeoutMs } = event;
  const [url, ...others] = urls;
  const commands = invitations.flatMap(({ node, ticket, command, systemFile }) => {
    const systemFlags = systemFile === undefined ? [] : ['--system', systemFile];
    const flags = command === undefined ? systemFlags : ['--node', redactUrls(command.map(quoteShellWord).join(' '))];
    return [`  # ${node}`, `  ${formatCommandLine(program, ['join', ticket, ...flags])}`];
  });
  return [
    `Waiting up to ${timeoutMs / 1000} s for ${invitations.map(({ node }) => node).join(', ')} to join at ${url}. Each command works once:`,
    '',
    ...commands,
    '',
    ...(/\/\/(127\.[\d.]+|localhost|\[::1\])(:|$)/.test(url!)
      ? ['Only this machine can reach that address. For other machines, see --listen and --nats.']
      : []),
    ...(others.length === 0 ? [] : [`If a machine cannot reach it, add --nats with one of: ${others.join(' ')}`]),
    ...(needsLogin
      ? ["Tickets do not contain the broker's login. Set TOUCHSTONE_NATS_URL to its URL with a login before joining."]
      : []),
  ];
}
