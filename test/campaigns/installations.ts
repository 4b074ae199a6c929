import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { readRepositoryFile } from '../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../support/docs/code-blocks.js';
import { commandsOf, EXTERNAL_BLOCK, isSetUp, TEMPLATE_BLOCK } from '../support/docs/commands.js';
import { checkoutShell, createPageFolder, readerShell, runCommands } from '../support/docs/page-runner.js';
import { CAMPAIGN_COMMANDS, isCampaignCommand, shortenCommand } from '../support/docs/shorter-commands.js';
import type { Campaign } from './campaign.js';
import { requireAllPass, tallyProblems } from './require-all-pass.js';
import { inTempDir } from './temp-dir.js';

/** Works in an empty folder, and throws if something goes wrong. */
type Installation = (folder: string) => Promise<unknown>;

const LATEST_NATS_SERVER = 'github.com/nats-io/nats-server/v2@v2.15.4';
/** Cargo omits debug information, and Maven omits the optimizing compiler, which a short build does not need. */
const FAST_BUILD = "CARGO_PROFILE_DEV_DEBUG=false MAVEN_OPTS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'";
/** A scenario that shows a broken `should`, which does not change the exit code. */
const WARNING_ROW = /^ *\d+ +warn/im;

/** Returns the output. Throws unless the command exits with 0 and prints what is expected. */
async function runChecked(command: string, cwd: string, expected = /^/): Promise<string> {
  const { code, out, err } = await checkoutShell(command, cwd);
  if (code === 0 && expected.test(out + err)) return out + err;
  throw new Error(`${command} exited with code ${code}:\n${out}${err}`);
}

/** Runs the commands that `init` prints for mutex-ledger. */
async function tryStarter(folder: string, language: string, buildTool: string, scenarios: number): Promise<void> {
  const printed = await runChecked(`npx touchstone init --language ${language}`, folder);
  const findStep = (pattern: string) => new RegExp(`^  (${pattern}.*)`, 'm').exec(printed)![1];
  await runChecked(`${FAST_BUILD} ${findStep(`${buildTool} `)}`, folder);
  await runChecked(findStep('.* run scenario.yaml '), folder, /PASS/);
  const conform = `${findStep('.* conform ').replace(' --sim', '')} --sim --first ${scenarios} --seeds 1 --jobs 1`;
  const report = await runChecked(conform, folder, /passed/);
  if (WARNING_ROW.test(report)) throw new Error(`the starter breaks a "should":\n${report}`);
}

/** npm builds the package itself, from the last commit. */
async function tryGitUrl(folder: string): Promise<void> {
  const commit = (await runChecked('git rev-parse HEAD', PACKAGE_ROOT)).trim();
  await runChecked(`echo '{}' >package.json && npm install 'git+file://${PACKAGE_ROOT}#${commit}'`, folder);
  const run = 'run mutex-ledger/reference-original-example --sim --html report.html';
  await runChecked(`node_modules/.bin/touchstone ${run}`, folder, /^PASS/);
}

/** Debian's nats-server is years old, and newer versions word some errors differently. An unoptimized build takes less time. */
async function tryLatestNatsServer(folder: string): Promise<void> {
  await runChecked(
    `GOBIN='${folder}' go install -gcflags='github.com/nats-io/...=-N -l' ${LATEST_NATS_SERVER}`,
    folder,
  );
  const jest = `NATS_SERVER_BIN='${join(folder, 'nats-server')}' npx jest --runInBand`;
  // Jest succeeds if a name pattern selects nothing.
  for (const tests of ['src/nats/ contracts/nats/ process-host', "misbehaving-nodes -t 'on broker server'"])
    await runChecked(`${jest} ${tests}`, PACKAGE_ROOT, /^Tests:.* passed/m);
}

/** Returns a case for each kind of block in which the tests leave out a command of the page. */
function listGuideCases(page: string): [string, Installation][] {
  const blocks = parseCodeBlocks(readRepositoryFile(page));
  return ['sh', EXTERNAL_BLOCK, TEMPLATE_BLOCK].flatMap((kind) => {
    const commands = commandsOf(blocks, kind).filter((command) => !isSetUp(command));
    if (!commands.some((command) => isCampaignCommand(page, command))) return [];
    const shortened = commands.map((command) => shortenCommand(page, command));
    return [[`${page}: ${kind}`, (folder) => runCommands(shortened, createPageFolder(folder, page), readerShell)]];
  });
}

const CASES = new Map<string, Installation>([
  ['the Java starter', (folder) => tryStarter(folder, 'java', 'mvn', 1)],
  ['the Rust starter', (folder) => tryStarter(folder, 'rust', 'cargo', 3)],
  ['a git URL', tryGitUrl],
  ['the latest nats-server', tryLatestNatsServer],
  ...Object.keys(CAMPAIGN_COMMANDS).flatMap(listGuideCases),
]);

export const installationsCampaign: Campaign = {
  description: 'the compiled starters, a git URL, the latest nats-server and the long commands of the guides work',
  seeds: 1,
  seedsFor: () => 1,
  shortCase: { name: 'the Java starter', seeds: 1 },
  cases: () => [...CASES.keys()],
  async runRange(name, seed) {
    const problems = await inTempDir(CASES.get(name)!).then(
      () => [],
      (error) => [String(error)],
    );
    return tallyProblems(seed, 1, problems);
  },
  findProblems: requireAllPass,
};
