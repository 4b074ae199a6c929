/** Removes from the lines of a history what may differ between two runs that are the same. */

const EXITS = 'exit|member-exit|member-restart|crash';
const RUN_EVENT = String.raw`^\{[^{]*"v":"run","k":"`;
/** An exit up to its status, which the end of the program's log follows. */
const EXIT_STATUS = `${RUN_EVENT}(?:${EXITS})",[^{]*?"why":"[^":]*`;
const JSON_TEXT = String.raw`(?:[^"\\]|\\.)*`;
const QUOTED_LOG = new RegExp(`(${EXIT_STATUS}): ${JSON_TEXT}`);
const EARLIER_LOG_LINES = new RegExp(String.raw`(${EXIT_STATUS}: |${RUN_EVENT}output",.*[{,]"tail":")${JSON_TEXT}\\n`);
const EVENT_WITH_PATHS = new RegExp(`${RUN_EVENT}(?:member-ready|${EXITS})"`);

export function splitHistoryLines(bytes: Uint8Array): string[] {
  return Buffer.from(bytes).toString().trimEnd().split('\n');
}

/**
 * What a crashed program printed does not count, because a stack trace holds the program's path, which may differ on a
 * worker, and the link's own calls, which differ under hosting. The digests in checkpoints then differ too.
 * Nor does the header's description of a native run's machine count.
 */
export function withoutMachineDetails(line: string): string {
  if (line.startsWith('{"touchstone":')) return line.replace(/,"native":\{"cpu":[^}]*\}/, '');
  if (line.startsWith('{"checkpoint":')) return line.replace(/"(sha256|crc32)":"\w+"/g, '');
  return line.replace(QUOTED_LOG, '$1');
}

/**
 * Older histories lack `handling`, and it is no output of a program. A body comes later in the line, and stays whole.
 * Only the last line of a quoted log counts, because the others depend on the release and on the lengths of paths.
 */
export function withoutReleaseDetails(line: string): string {
  return withoutFolders(line.replace(/,"handling":\d+|(,"body":)/, '$1').replace(EARLIER_LOG_LINES, '$1'));
}

/** The paths of executables and those in stack traces depend on where the project and its tools are installed. */
function withoutFolders(line: string): string {
  if (!EVENT_WITH_PATHS.test(line)) return line;
  const folders = line.includes('"k":"member-ready"')
    ? /(?<=")[^"]*\//g
    : /(?<=[\s"'(]|\\[nt]|file:)\.{0,2}\/[^\s"\\]*(?<=\/)/g;
  return line.replace(folders, '');
}
