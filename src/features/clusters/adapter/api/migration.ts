import type { MemberGroupSection, MembersSection } from './members.js';

/**
 * `migrate` completes the installation. The servers start, the commands run in turn, and the servers shut down again. Only then
 * does the run start its members, so no fault and no check sees a migration. What remains of it is the members' folders.
 */
export interface Migration {
  /** The members that run meanwhile. Each stage starts once the one before it is ready. */
  servers: string[][];
  /** Each has the address and the variables of its member. */
  jobs: { member: string; command: string }[];
  /** For each step, in ns. */
  timeout: number;
}

/** Returns the groups that a migration may need. Any other may be a worker, which needs the migration instead. */
export function listServerGroups({ groups = {} }: MembersSection): MemberGroupSection[] {
  const declared = Object.values(groups).filter(({ exports, url, state }) => exports ?? url ?? state);
  if (declared.length > 0) return declared;
  return Object.values(groups).filter(({ ports = [], migrate }) => Object.keys(ports).length > 0 && !migrate);
}

/** Returns advice, on a line of its own, for an `install` that has failed and may be a migration. */
export function adviseOnFailedInstall(section: MembersSection, group: MemberGroupSection): string {
  const servers = listServerGroups(section);
  return servers.length === 0 || servers.includes(group)
    ? ''
    : '\nNo other member runs during "install". A command that needs the database belongs under members.migrate.';
}

/** The messages of both hosts. */
export const MIGRATION_PROBLEMS = {
  notReady: (server: string, output: string) =>
    `${server} did not become ready for "migrate" (members.timeout)\n${output}`.trimEnd(),
  notStopped: (server: string) =>
    `${server} did not shut down after "migrate" (members.timeout), so it may lack the result. Check its stopSignal`,
  serverExited: (server: string, why: string) => `during "migrate", the member ${server} exited with ${why}`,
  failed: ({ jobs }: Migration, index: number, why: string) =>
    `${nameJob(jobs, index)} exited with ${why}${adviseOnCollation(why)}`,
  timedOut: ({ jobs, timeout }: Migration, index: number, output: string) =>
    `${nameJob(jobs, index)} did not exit within ${timeout / 1e9} s. Make it close its connections, or raise members.timeout\n${output}`.trimEnd(),
};

function adviseOnCollation(output: string): string {
  return /(Unknown collation|Illegal mix of collations).*utf8mb4_\w*0900/.test(output)
    ? '\nThe installed server is probably MariaDB, and lacks this collation of MySQL 8. Set the "path" of its group to the programs of MySQL, or load the SQL files with its "schema" instead of "migrate", which replaces such collations.'
    : '';
}

function nameJob(jobs: Migration['jobs'], index: number): string {
  const job = jobs[index]!;
  const own = jobs.filter(({ member }) => member === job.member);
  return `${own.length === 1 ? 'the migrate command' : `migrate command ${own.indexOf(job) + 1}`} of ${job.member}`;
}
