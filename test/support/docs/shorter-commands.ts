import type { Command } from './commands.js';

/** Flags that the tests add to a page's command, because its whole suite, search or shrinking would only repeat other tests. */
export const SHORTENINGS: readonly [page: string, text: string, flags: string][] = [
  ['docs/banks.md', '--program "python3 master.py {input}" --seeds 10', '--seeds 2'],
  ['docs/conformance.md', '--node "python3 my_node.py" --sim', '--first 1 --seeds 1'],
  ['docs/conformance.md', 'queue-ignored --sim --first 3', '--seeds 1'],
  ['docs/exploring.md', 'explore bank --node', '--no-shrink'],
  ['docs/exploring.md', '--nats embedded --seeds 5', '--seeds 1'],
  ['docs/exploring.md', 'reference-contention --seeds 10', '--seeds 2 --first-seed 1'],
  ['docs/exploring.md', '--seeds 10 --shrink', '--seeds 2 --first-seed 1'],
  ['docs/own-system.md', 'system.yaml --first-seed 1 --seeds 3', '--seeds 1'],
  ['docs/services.md', '--junit verdicts.xml', '--fail-fast'],
  ['docs/services.md', '--sim --fail-fast --save-failures', '--only "order + order"'],
  ['docs/services.md', '--sim --for 5m', '--seeds 1 --shrink-timeout 1ms'],
  ['docs/simulator.md', '--simulator native --seeds 10', '--seeds 2'],
  ['docs/specifications.md', 'selftest system.yaml', '--seeds 1'],
  ['docs/tutorial.md', '--sim --fail-fast', '--no-shrink'],
  ['docs/tutorial.md', 'npm test', '-- --first 2 --seeds 1 --jobs 1'],
];

/** Adds a command's flags from `SHORTENINGS`. A suite or a search gets one worker, because each further one must warm up. */
export function shortenCommand(page: string, command: Command): Command {
  const flags = SHORTENINGS.filter(([one, text]) => one === page && command.line.includes(text)).map((row) => row[2]);
  if (/touchstone (conform|explore) (?!.*--merge)/.test(command.line)) flags.push('--jobs 1');
  return { ...command, line: [command.line, ...flags].join(' ') };
}

/**
 * The searches and suites that only the campaign `installations` runs, each by the end of its line. No command that the tests run
 * may need their files.
 */
export const CAMPAIGN_COMMANDS: Readonly<Record<string, readonly string[]>> = {
  'docs/banks.md': ['pause: leader of g1"'],
  'docs/comparison.md': ['# exit 1', 'run failures', 'conform system.yaml --sim'],
  'docs/exploring.md': [
    '--seeds 10 --shrink',
    '--save-failures failures # exit 1',
    'run failures # exit 1',
    '--known failures --save-failures failures',
  ],
  'docs/maelstrom.md': ['--seeds 1 --shrink # exit 1'],
  'docs/own-system.md': ['--first-seed 1 --seeds 3', 'run failures'],
  'docs/real-time.md': ['run failures'],
  'docs/specifications.md': ['selftest system.yaml', '--sim --fail-fast # exit 1'],
  'docs/tutorial.md': ['--sim --fail-fast # exit 1', 'npm test'],
};

export function isCampaignCommand(page: string, { line, code }: Command): boolean {
  const written = code === 0 ? line : `${line} # exit ${code}`;
  return (CAMPAIGN_COMMANDS[page] ?? []).some((end) => written.endsWith(end));
}

/** Returns the commands that the tests run, with their further flags. */
export function selectTestedCommands(page: string, commands: readonly Command[]): Command[] {
  return commands.filter((one) => !isCampaignCommand(page, one)).map((one) => shortenCommand(page, one));
}
