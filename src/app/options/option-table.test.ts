import { createFullProgram } from '../../cli/program.js';
import { jobDigest } from '../../features/workers/job/compare-jobs.js';
import { describeJob } from '../../features/workers/job/describe-job.js';
import { parseJobDescription } from '../../features/workers/job/job-description.js';
import { openScenario } from '../../run/open-scenario.js';
import { rerunArguments } from '../run/run-one.js';
import { resolveScenarioFiles } from '../scenario-files.js';
import { flagOfOption, optionSpecOf, VERDICT_OPTIONS } from './option-table.js';
import { checkOverridesOf, flagKeyOf, formatOptions, parseRunRequest } from './run-request.js';

const scenario = openScenario(resolveScenarioFiles(['mutex-ledger/reference-contention'])[0]!);

test.each(VERDICT_OPTIONS)('%s reaches the commands, the checks, the rerun command and the job', async (name) => {
  const flag = flagOfOption(name);
  const { commands } = await createFullProgram();
  const offering = commands.filter(({ options }) => options.some(({ long }) => long === flag));
  expect(offering.map((command) => command.name())).toEqual(
    expect.arrayContaining(['run', 'shell', 'conform', 'explore', 'replay', 'check', 'report', 'bench']),
  );

  const { type } = optionSpecOf(name).value;
  const request = await parseRunRequest({ [flagKeyOf(name)]: type === 'boolean' || (type === 'string' ? '1s' : '1') });
  expect(checkOverridesOf(request)).toHaveProperty(name);
  expect(rerunArguments({ scenario, hostChoice: { kind: 'sim' } }, request)).toContain(flag);
  const job = parseJobDescription(describeJob(scenario, request))!;
  expect(job.requirements).toHaveProperty(name);
  expect(jobDigest(job)).not.toBe(jobDigest(describeJob(scenario)));
});

test('repeats options as they were written, without logins', async () => {
  const request = await parseRunRequest({ minOk: '90%', mix: true, node: 'a nats://me:secret@host', blackBox: false });
  expect(request.minOk).toBe(0.9);
  const args = formatOptions(request.flags);
  expect(args).toEqual(['--node', expect.not.stringContaining('secret'), '--mix', '--min-ok', '90%']);
});
