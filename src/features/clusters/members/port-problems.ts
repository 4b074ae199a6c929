import { splitShellCommands } from '../../../support/processes/shell-words.js';
import {
  listMemberGroups,
  listPortNames,
  type MemberGroupSection,
  type SetupPlace,
  type SetupProblem,
} from '../adapter/api/members.js';

/** Finds the HTTP ports on which a server cannot be listening, going by its own lines of the system file. */

/** Matches `--port 8000`, `--server.port=8000`, `PORT=8000`, and `--bind 0.0.0.0:8000`. */
const PORT_IN_COMMAND = /(?:^|\s)(?:--(?:server\.)?port[ =]|PORT=|(?:--bind|-b|runserver)[ =][\w.{}]*:)(\d+)\b/;
const LOOPBACK_IN_COMMAND = /\s(?:--host|--bind|-b)[ =](127\.0\.0\.1|localhost)\b/;
/** PostgreSQL's, MySQL's, Redis's and NATS's. A variable or an option with such a number is where the server connects to. */
const STORE_PORTS = ['5432', '3306', '6379', '4222'];

/** The earlier commands of a script are not the server, and a script with a background job may have two. */
function findServerCommand({ command }: MemberGroupSection): string {
  return /[^&>]&[^&]/.test(command) ? '' : (splitShellCommands(command).at(-1)?.join(' ') ?? '');
}

export function listPortProblems({ members, requests = {} }: SetupPlace, isSimulated: boolean): SetupProblem[] {
  return listMemberGroups(members).flatMap(({ group, path }) => {
    const groupName = path[2];
    const isRequested = (name: string) =>
      Object.values(requests).some((one) => one.method !== undefined && one.group === groupName && one.port === name);
    const [port] = listPortNames(group).filter(isRequested);
    const problem = port && (findNumberProblem(group, port) ?? (isSimulated ? findHostProblem(group) : undefined));
    return problem ? { ...problem, path: [...path, ...problem.path] } : [];
  });
}

function findNumberProblem(group: MemberGroupSection, port: string): SetupProblem | undefined {
  const { command, install, env = {}, files, ports } = group;
  const templates = JSON.stringify([command, install, env, files]);
  if (['port', 'listen', 'address'].some((key) => templates.includes(`{${key}.${port}}`))) return undefined;
  if (Array.isArray(ports))
    return {
      path: ['ports'],
      message: `the number of the port "${port}" is not passed to the server`,
      expected: `"ports: {${port}: NUMBER}" with the port that it listens on, or "{port.${port}}" in "command" or "env"`,
    };
  const declared = Object.values(ports!).flat().map(String);
  // A server may ignore the variables of a file that it shares with others.
  const named =
    PORT_IN_COMMAND.exec(findServerCommand(group))?.[1] ?? ('envFile' in group ? undefined : env.PORT?.toString());
  // A URL is the address of another server.
  const numbers: string[] = templates.replace(/\/\/(?!0\.0\.0\.0|[*+])[^\s"]*/g, '').match(/\d+/g) ?? [];
  if (!/^\d+$/.test(named ?? '') || STORE_PORTS.includes(named!) || declared.some((number) => numbers.includes(number)))
    return undefined;
  return {
    path: ['ports'],
    message: `requests go to port ${ports![port]}, but the server is configured to listen on ${named}`,
    expected: `"ports: {${port}: ${named}}"`,
  };
}

function findHostProblem(group: MemberGroupSection): SetupProblem | undefined {
  const command = findServerCommand(group);
  const [, host] = LOOPBACK_IN_COMMAND.exec(command) ?? [];
  const isOfStore = STORE_PORTS.some((port) => command.includes(port));
  if (host === undefined || isOfStore || /0\.0\.0\.0|\{(?:host|listen|address)/.test(command)) return undefined;
  return {
    path: ['command'],
    message: `a server on ${host} cannot be reached from the other simulated machines`,
    expected: '0.0.0.0 or {host}',
  };
}
