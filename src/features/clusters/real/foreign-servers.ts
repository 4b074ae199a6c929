import { relative, resolve } from 'node:path';
import { UserError } from '../../../support/user-error.js';
import { isStoreKind } from '../adapter/api/group-state.js';
import { requestMemberPorts } from '../adapter/api/member-ports.js';
import { expandMemberTemplate } from '../adapter/api/member-template.js';
import { type Cluster, listExportedVariables, type Member, type MembersPlan } from '../adapter/api/members.js';
import { planMembers } from '../members/cluster-layout.js';
import { isLocalHost } from '../members/listening-ports.js';
import { compileLocalAddress, findBuiltInAddress, mentionsVariable, readProjectTexts } from './built-in-addresses.js';

/**
 * Keeps a run on loopback away from the developer's own servers. A pool may connect only at its first request, when it is too late.
 * So the settings and the sources are read before anything starts. No message quotes them, because they may hold a password.
 *
 * A run is refused if a setting names a store's usual port on localhost. If another server listens on that port, the run is also refused
 * if the sources have that address built in, or if nothing shows that the program reads the member's address.
 */

/** A port on which programs may expect `member`, although it listens elsewhere. */
export interface UsualPort {
  port: number;
  portName: string;
  member: Member;
}

/** The system file would make a run write to a store that it has not started. */
export class ForeignServerError extends UserError {
  override name = 'ForeignServerError';
}

const OVERRIDE = 'TOUCHSTONE_UNUSED_PORTS';

/** In the order of `planMembers`. */
const listAll = ({ members, groups }: Cluster) => [members, ...Object.values(groups)].flat();

export function listUsualPorts(plan: MembersPlan, cluster: Cluster): UsualPort[] {
  const all = listAll(cluster);
  const own = all.flatMap(({ ports }) => Object.values(ports));
  return planMembers(plan).flatMap(({ group, index }, i) =>
    [requestMemberPorts(group, index), index === 0 ? group.usualPorts : {}]
      .flatMap((ports) => Object.entries(ports ?? {}))
      .flatMap(([portName, port]) =>
        port === undefined || own.includes(port) ? [] : { port, portName, member: all[i]! },
      ),
  );
}

/** Returns a sentence on how a program finds a member. */
export function adviseOnMemberAddress(plan: MembersPlan, member: string, portName: string): string {
  const { group } = planMembers(plan).find(({ name }) => name === member)!;
  const [groupName] = Object.entries(plan.members.groups ?? {}).find(([, one]) => one === group) ?? [];
  const [variable] = Object.keys(group.exports ?? {});
  const placeholder = `{first${groupName ? ` ${groupName}` : ''}:{address.${portName}}}`;
  return `${variable ? `Let every client in the program read ${variable}, or pass it` : 'Pass the program'} "${placeholder}" in "env"`;
}

/** Returns an error message if the data of a server other than a member would be dumped and restored. */
export function findForeignStateUrl(plan: MembersPlan, cluster: Cluster): string | undefined {
  for (const [name, { state }] of Object.entries(plan.members.groups ?? {}))
    for (const { url, ports } of cluster.groups[name]!) {
      if (state === undefined || url === undefined) continue;
      const parsed = URL.canParse(url) ? new URL(url) : undefined;
      // A module may have a format of its own, such as a path.
      if (!parsed?.host && !isStoreKind(state)) continue;
      const isOwn = parsed && isLocalHost(parsed.hostname) && Object.values(ports).includes(Number(parsed.port));
      if (!isOwn || /[?&](host|port|path|socket)\w*=/i.test(parsed.search))
        return `members.groups.${name}.url does not lead to the server that this run starts, and restoring its state would overwrite another server's data. Write its host and port as {address.${Object.keys(ports)[0] ?? 'NAME'}}`;
    }
  return undefined;
}

/** Returns the expanded templates of all members. */
function listSettings(plan: MembersPlan, cluster: Cluster) {
  const exported = listExportedVariables(plan.members);
  return planMembers(plan).flatMap(({ name, group }, i) => {
    const scope = { member: listAll(cluster)[i]!, cluster, folder: plan.folder };
    const { command, install = '', migrate = '', env, files } = group;
    return Object.entries({ command, install, migrate, ...files, ...env }).map(([key, template]) => ({
      name,
      key,
      text: expandMemberTemplate([template].flat().join('\n'), scope),
      isVariable: Object.hasOwn(env ?? {}, key),
      isPassedByUser: group.state === undefined && exported[key] !== template,
    }));
  });
}

/** Returns an error message if a program may connect to a usual port. `taken` are the ports on which this machine listens. */
export async function findForeignAddress(
  plan: MembersPlan,
  cluster: Cluster,
  taken: readonly number[],
  inherited: Record<string, string>,
): Promise<string | undefined> {
  const settings = listSettings(plan, cluster);

  async function findSign({ port, portName, member }: UsualPort): Promise<string | undefined> {
    // A setting such as APP_URL names the service's own port only for its links.
    if (member.url === undefined && !taken.includes(port)) return undefined;
    // While nothing listens there, a setting such as DB_PORT does no harm.
    const address = compileLocalAddress(port, taken.includes(port) ? member.url : undefined);
    const setting = settings.find(({ key, text }) => address.test(`${key}=${text}`));
    if (setting !== undefined) return `"${setting.key}" of ${setting.name} names that port`;
    if (!taken.includes(port)) return undefined;

    const ownPort = new RegExp(`\\b${member.ports[portName]}\\b`);
    const carriers = settings.filter(({ name, text }) => name !== member.name && ownPort.test(text));
    const variables = carriers.flatMap(({ key, isVariable }) => (isVariable ? key : []));
    const paths: string[] = JSON.stringify(plan.members).match(/(?<=\{folder\}\/)[\w./-]+/g) ?? [];
    const named = paths.concat(plan.adapter ?? []).map((path) => resolve(plan.folder, path));
    const root = resolve(plan.folder, paths.map((path) => /^(\.\.\/?)+/.exec(path)?.[0]).find(Boolean) ?? '.');
    const files = await readProjectTexts(root, named);
    // A service's own sources mention its address in banners and links.
    for (const file of files.filter(({ path }) => !plan.nodes.includes(member.name) || path === plan.adapter)) {
      const line = findBuiltInAddress(file, address, variables);
      if (line !== undefined) return `${relative('', file.path)}:${line} has that address built in`;
    }
    for (const [name, value] of Object.entries(inherited))
      if (
        address.test(`${name}=${value}`) &&
        !variables.includes(name) &&
        files.some(({ text }) => text.includes(name))
      )
        return `your variable ${name} names that port`;
    const isGiven =
      carriers.some(({ isPassedByUser }) => isPassedByUser) ||
      files.some(({ path, text }) => path !== plan.adapter && mentionsVariable(text, variables));
    return isGiven || member.url === undefined
      ? undefined
      : `no source file shows that the program takes the address of ${member.name}`;
  }

  const unused = process.env[OVERRIDE]?.split(',').map(Number) ?? [];
  for (const usual of listUsualPorts(plan, cluster)) {
    const { port, portName, member } = usual;
    const sign = unused.includes(port) ? undefined : await findSign(usual);
    if (sign !== undefined)
      return `nothing was started, because requests could reach localhost:${port}, which is not this run's ${member.name}: ${sign}. ${adviseOnMemberAddress(plan, member.name, portName)}. If nothing connects there, set ${OVERRIDE}=${[...unused, port]}`;
  }
  return undefined;
}
