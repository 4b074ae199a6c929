import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { listMemberGroups, type MemberGroupSection, type MembersDefinition } from '../adapter/api/members.js';

/**
 * A simulated JVM is too short-lived to repay its optimizing compiler. Touchstone only advises flags: setting them would change
 * the schedules of kept failures, and a JVM refuses to start with two collectors.
 */

const JAVA_COMMAND = /(^|[\s/;&(])java["']?[ \t]+[-@$"'{\\\w]/;
const CHOSEN_COMPILER = /-XX:TieredStopAtLevel=|-XX:[+-]TieredCompilation|-Xint\b/;
const CHOSEN_COLLECTOR = /-XX:\+Use\w+GC\b/;
const MAX_SCRIPT_BYTES = 2 ** 16;

/** Returns the flags for a fast start, unless `settings`, which has the command and its variables, chooses the compilers. */
export function chooseJvmFlags(settings: string): string | undefined {
  if (CHOSEN_COMPILER.test(settings)) return undefined;
  return `-XX:TieredStopAtLevel=1${CHOSEN_COLLECTOR.test(settings) ? '' : ' -XX:+UseSerialGC'} -XX:-UsePerfData`;
}

/** Returns a note if a member starts a JVM with its default compilers. The flags may also come from `config` or `environment`. */
export function adviseJvmFlags(
  { members, folder }: Pick<MembersDefinition, 'members' | 'folder'>,
  config: object,
  environment: object,
): string | undefined {
  for (const { group, path } of listMemberGroups(members)) {
    const commandText = readCommand(group, folder);
    const sources = JSON.stringify([commandText, group.env, group.files, config, environment]);
    const flags = JAVA_COMMAND.test(commandText) ? chooseJvmFlags(sources) : undefined;
    if (flags === undefined) continue;
    return `Note: the JVM of ${path.join('.')}.command starts slowly in the simulator. To speed it up, pass ${flags} to java.`;
  }
  return undefined;
}

/** Returns a command and the scripts and argument files that it names, without their comment lines. */
function readCommand({ command }: MemberGroupSection, folder: string): string {
  const files = [...command.matchAll(/(\{folder\})?(\/[^\s"';]+)/g)].map(([, isInFolder, path]) =>
    readSmallText(isInFolder ? join(folder, path!) : path!),
  );
  return [command, ...files].join('\n').replace(/^\s*(#|\/\/).*/gm, '');
}

function readSmallText(path: string): string {
  try {
    const { size } = statSync(path);
    // Devices and pipes have no size, and reading one could block.
    const text = size > 0 && size <= MAX_SCRIPT_BYTES ? readFileSync(path, 'utf8') : '';
    return text.includes('\0') ? '' : text;
  } catch {
    return '';
  }
}
