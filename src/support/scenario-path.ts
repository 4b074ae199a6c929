/**
 * A scenario with a `matrix` stands for several. One of them is named by the path of the file and a combination in brackets, as in
 * `tests/lock.yaml[nodes=3,config.holdMs=20]`. Commands take such a path, and `Scenario.file` and `Report.file` hold it.
 */

const WITH_COMBINATION = /^(.+)\[([\w.-]+=[^[\]/]*)\]$/s;

export function splitScenarioPath(path: string): { file: string; combination?: string } {
  const [, file, combination] = WITH_COMBINATION.exec(path) ?? [];
  return file === undefined ? { file: path } : { file, combination };
}

export function joinScenarioPath(file: string, combination: string | undefined): string {
  return combination === undefined ? file : `${file}[${combination}]`;
}

/** Returns the path that the file system knows. */
export function fileOfScenarioPath(path: string): string {
  return splitScenarioPath(path).file;
}
