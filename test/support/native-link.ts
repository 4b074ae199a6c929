import { release } from 'node:os';
import { probeProgram } from './external-programs.js';

/** Returns why the native link cannot run here, if so. It does not try the link, whose bugs must not skip its tests. */
export function probeNativeLink(): string | undefined {
  const isRecent = release().localeCompare('5.12', 'en', { numeric: true }) >= 0;
  if (process.platform !== 'linux' || process.arch !== 'x64' || !isRecent) return 'needs Linux 5.12 on x86-64';
  return (
    probeProgram('a C compiler', '.', 'cc', '--version') ??
    probeProgram(
      'user namespaces',
      '.',
      'unshare',
      '--map-root-user',
      '--net',
      '--pid',
      '--fork',
      '--mount-proc',
      'true',
    )
  );
}
