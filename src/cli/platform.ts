import { EXIT } from '../app/exit-code.js';
import type { CliConsole } from './console.js';

/**
 * Prints an error and returns an exit code on native Windows, and returns undefined elsewhere. The harness needs POSIX
 * process groups and signals to pause, crash and clean up nodes. WSL reports its platform as `linux`.
 */
export function refuseUnsupportedPlatform(platform: string, console: Pick<CliConsole, 'err'>): number | undefined {
  if (platform !== 'win32') return undefined;
  console.err(
    'Touchstone does not run on native Windows, because it needs POSIX signals and process groups.\n' +
      'Use WSL instead: run "wsl --install", then install Node.js and Touchstone inside it. Linux and macOS are also supported.\n',
  );
  return EXIT.badInput;
}
