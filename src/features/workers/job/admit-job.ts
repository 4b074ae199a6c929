import type { Requirements } from '../../../app/options/run-request.js';
import { ensureNodeCommandRunnable } from '../../../app/run/node-programs.js';
import { splitCommand } from '../../../app/split-command.js';
import { resolveSystemFlag } from '../../../app/system-argument.js';
import { SYSTEMS } from '../../../banks/registry.js';
import type { Transport } from '../../../hosts/node-api/transport.js';
import { escapeTerminal } from '../../../report/escape.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { NodeRun, PlannedNode, Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import { locatedPartsOf } from '../../../scenario/source-lines.js';
import { VERSION } from '../../../support/package-root.js';
import type { System } from '../../../system/system.js';
import type { ScenarioSource } from '../../search/explore/scenario-source.js';
import { rebuildGoModule } from '../../simulators/lockstep/wasi/go-modules.js';
import { prepareNativeProgram } from '../../simulators/native/program.js';
import { findBuildDifference, findProgramDifference, findSystemDifference, type SideNames } from './compare-jobs.js';
import { whyDocumentRefused, whyNotDistributable } from './describe-job.js';
import { digestProgram, digestSystemFile, ownBuildDigest } from './digests.js';
import { type FileDigests, type JobDescription, type ProgramDigest, parseJobDescription } from './job-description.js';
import { digestScenario, scenarioDataOf, workerPlansOf } from './scenario-data.js';

/** The flags of a worker that name code. Apart from the shipped programs, the worker runs nothing else. */
export interface WorkerPrograms {
  /** One command for each program that a scenario's nodes may run. */
  node?: readonly string[] | undefined;
  client?: string | undefined;
  system?: string | undefined;
}

/** A scenario that is safe to simulate, or the reason for refusing the job and what to do about it. */
export type JobAdmission = { scenario: ScenarioSource; requirements: Requirements } | { refusal: string };

class JobRefusal extends Error {}

const SIDES: SideNames = ['the job', 'this worker'];

/** Validates a worker's flags and loads its system file. Call it when the worker starts. Throws UsageError or ScenarioError. */
export function checkWorkerPrograms({ node = [], client, system }: WorkerPrograms): void {
  ownBuildDigest();
  for (const command of node) ensureNodeCommandRunnable(splitCommand(command));
  if (client !== undefined) ensureNodeCommandRunnable(splitCommand(client, '--client'), 'client');
  openWorkerSystem(system);
}

/**
 * Decides whether this worker runs a job. `published` is untrusted. The scenario is assembled from the job's data and
 * the worker's own commands, so a job that is admitted by mistake still cannot choose what is executed.
 */
export function admitJob(published: unknown, programs: WorkerPrograms): JobAdmission {
  return admitJobs([published], programs)[0]!;
}

/** A worker's flags, with the digests of the commands that one admission has already read. */
interface OwnPrograms extends WorkerPrograms {
  digests: Map<string, ProgramDigest>;
}

/** Like `admitJob` for each description, but reads the files of each program only once. */
export function admitJobs(published: readonly unknown[], programs: WorkerPrograms): JobAdmission[] {
  const own: OwnPrograms = { ...programs, digests: new Map() };
  return published.map((description) => decide(description, own));
}

function decide(published: unknown, programs: OwnPrograms): JobAdmission {
  try {
    const job = readDescription(published);
    const { generator, known, requirements } = job;
    return {
      scenario: { ...assembleScenario(job, programs), ...(generator && { generator }), ...(known && { known }) },
      requirements,
    };
  } catch (error) {
    const { message } = error as Error;
    // Parsing runs the system's own functions on the job's data, and the worker's files may be gone. Neither may end it.
    const refusal = error instanceof JobRefusal ? message : `this worker cannot prepare the job: ${message}`;
    return { refusal: escapeTerminal(refusal) };
  }
}

function refuse(reason: string): never {
  throw new JobRefusal(reason);
}

function readDescription(published: unknown): JobDescription {
  // The version comes first, because another version may describe jobs differently.
  const { version, build } = (published ?? {}) as Partial<JobDescription>;
  if (typeof version === 'string' && typeof build === 'string') {
    const difference = findBuildDifference({ version, build }, { version: VERSION, build: ownBuildDigest() }, SIDES);
    if (difference !== undefined)
      refuse(`${difference}. Install the same Touchstone on both machines, and restart the worker.`);
  }
  return parseJobDescription(published) ?? refuse('the job description is malformed. Start the job with Touchstone.');
}

function assembleScenario(job: JobDescription, programs: OwnPrograms): Scenario {
  const definition = chooseSystem(job, programs);
  const parsed = parseJobScenario(job, definition);
  for (const [i, part] of locatedPartsOf(parsed).entries()) part.where = job.scenario.locations[i] ?? part.where;
  const inheritEnv = definition.node?.inheritEnv;
  const clientCommands = programs.client === undefined ? [] : [splitCommand(programs.client, '--client')];
  const { plans: jobPlans, ...data } = scenarioDataOf(parsed);
  const scenario: Scenario = {
    ...data,
    ...(parsed.plans && { plans: { ...jobPlans, ...workerPlansOf(parsed) } }),
    file: job.scenario.file,
    source: job.scenario.document,
    seed: parsed.seed,
    definition,
    nodes: chooseNodePrograms(parsed, job, programs),
    ...(job.client && {
      client: {
        command: chooseCommand('client', job.client, clientCommands, programs),
        ...(inheritEnv && { inheritEnv }),
      },
    }),
  };
  if (digestScenario(scenario) !== job.scenario.digest)
    refuse(
      'the scenario does not match its digest in the job. Check that the system computes the same configuration on every machine.',
    );
  return scenario;
}

/** The digests of each system file from when this process loaded it. A module cannot be loaded a second time. */
const loadedDigests = new WeakMap<System, FileDigests>();

function openWorkerSystem(path: string | undefined): System | undefined {
  const system = resolveSystemFlag(path);
  if (system !== undefined && !loadedDigests.has(system)) loadedDigests.set(system, digestSystemFile(system.file!));
  return system;
}

function chooseSystem({ system: wanted }: JobDescription, programs: WorkerPrograms): System {
  if (wanted.files === undefined)
    return Object.hasOwn(SYSTEMS, wanted.name)
      ? SYSTEMS[wanted.name]!
      : refuse(`there is no built-in system ${wanted.name}.`);
  const system =
    openWorkerSystem(programs.system) ??
    refuse(
      `the job uses the system file of ${wanted.name}, but this worker has none. Copy it to this machine, and restart the worker with --system FILE.`,
    );
  // Child processes load the file again, so it must also be unchanged now.
  for (const files of [loadedDigests.get(system)!, digestSystemFile(system.file!)]) {
    const difference = findSystemDifference(wanted, { name: system.name, files }, SIDES);
    if (difference !== undefined)
      refuse(`${difference}. Copy the job's system to this machine, and restart the worker.`);
  }
  return system;
}

/** The system is passed as a value, so the parser never loads a file that the document names. */
function parseJobScenario({ scenario: { document }, generator }: JobDescription, system: System): Scenario {
  const refusedKey = whyDocumentRefused(document);
  if (refusedKey !== undefined) refuse(refusedKey);
  try {
    const parsed = parseScenario(JSON.stringify(document), 'the job', SCENARIO_CONTEXT, system);
    const reason = whyNotDistributable({ ...parsed, ...(generator && { generator }) });
    return reason === undefined ? parsed : refuse(reason);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return refuse(`the job's scenario is invalid: ${error.problems[0]!.message}.`);
  }
}

function chooseNodePrograms(
  { nodes, definition, simulator }: Scenario,
  job: JobDescription,
  programs: OwnPrograms,
): PlannedNode[] {
  const own = [
    ...(programs.node ?? []).map((text) => splitCommand(text)),
    ...(definition.node ? [definition.node.command] : []),
  ];
  const runs = new Map<string, NodeRun>();
  for (const program of job.programs) {
    const { transport } = program;
    // A job cannot choose among this machine's secrets.
    const inheritEnv = definition.node?.inheritEnv;
    const run = {
      command: chooseCommand('node', { ...program, inheritEnv }, own, programs, simulator === 'native'),
      ...(transport && { transport }),
      ...(inheritEnv && { inheritEnv }),
    };
    for (const id of program.nodes) runs.set(id, run);
  }
  return nodes.map(({ id, run }): PlannedNode => {
    if ('reference' in run) return { id, run: { reference: true, ...(run.peer !== undefined && { peer: run.peer }) } };
    if ('mutant' in run) return { id, run: { mutant: run.mutant } };
    return {
      id,
      run: runs.get(id) ?? refuse(`the job gives ${id} a command, but a worker never runs a command from the queue.`),
    };
  });
}

/** Returns the one of the worker's own commands that starts the same program as the job's. */
function chooseCommand(
  role: 'node' | 'client',
  wanted: ProgramDigest & { transport?: Transport | undefined; inheritEnv?: string[] | undefined },
  commands: readonly string[][],
  { digests }: OwnPrograms,
  isNative = false,
): string[] {
  const candidates = commands.map((command) => {
    const key = JSON.stringify([command, isNative]);
    if (!digests.has(key)) {
      if (wanted.transport === 'stdio' && isNative) prepareNativeProgram(command, wanted.inheritEnv);
      else if (wanted.transport === 'stdio') rebuildGoModule(command, 'stdio', wanted.inheritEnv);
      digests.set(key, digestProgram(command));
    }
    return { command, digest: digests.get(key)! };
  });
  const differenceOf = (digest: ProgramDigest) => findProgramDifference(role, wanted, digest, SIDES);
  const match = candidates.find(({ digest }) => differenceOf(digest) === undefined);
  if (match !== undefined) return match.command;
  const words = wanted.words.join(' ');
  const namesake = candidates.find(({ digest }) => digest.words.join(' ') === words);
  if (namesake !== undefined) refuse(`${differenceOf(namesake.digest)}. Copy the job's ${role} to this machine.`);
  const difference =
    candidates[0] === undefined
      ? `the job runs the ${role} "${words}", but this worker has no --${role}`
      : differenceOf(candidates[0].digest);
  return refuse(
    `${difference}. A worker never runs a command from the queue. If you trust that program, restart the worker with it as --${role}.`,
  );
}
