import { withRelativePaths } from '../../../run/project-paths.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import type { AdapterFeatures } from '../adapter/api/adapter-protocol.js';
import type { MemberHost } from '../members/member-host.js';
import { membersOf } from '../members/section.js';

/** Records what each member has executed. Later calls record only the members to which an upgrade has added a file. */
export function createExecutableRecorder(run: RunContext, host: MemberHost, isUpgraded: (member: string) => boolean) {
  const executableCounts = new Map<string, number>();
  return (): void => {
    for (const [member, executables] of Object.entries(host.executables())) {
      const count = executableCounts.get(member);
      if (count !== undefined && !(isUpgraded(member) && executables.length > count)) continue;
      executableCounts.set(member, executables.length);
      const paths = executables.map((path) => withRelativePaths(path, membersOf(run.scenario)!.folder));
      run.record({ v: 'run', k: 'member-ready', body: JSON.stringify({ member, executables: paths }) });
    }
  };
}

/** Records what the members' output and the adapter's exports lack or get wrong. */
export function recordOutputGaps(run: RunContext, host: MemberHost, hooks: AdapterFeatures): void {
  const gaps = host.findOutputGaps();
  if (gaps && hooks.misspellings) gaps.misspelledExports = hooks.misspellings;
  if (gaps !== undefined && Object.values(gaps).some((list) => list.length > 0))
    run.record({ v: 'run', k: 'member-output', body: JSON.stringify(gaps) });
}
