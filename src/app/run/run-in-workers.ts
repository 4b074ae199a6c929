import { existsSync } from 'node:fs';
import { hasHostablePrograms } from '../../run/launcher.js';
import { toPortableScenario } from '../../run/open-system.js';
import { userCommandsOf } from '../../run/user-programs.js';
import { type KnownRun, runWorkerPool } from '../../run/worker-pool.js';
import { listSecrets } from '../../support/secrets/redact.js';
import type { AppContext } from '../context.js';
import { findProbedRun } from './launcher-fallback.js';
import { listPerformers } from './performer.js';
import type { RunSink, RunTask } from './run-task.js';
import type { WorkerNews, WorkerRunResult, WorkerRunTask } from './run-worker.js';

/**
 * A worker must reproduce a known run before it hosts Node.js programs. That is the run of their probe, or else their first clean run
 * (see run-worker.ts) in processes. A hosted run counts only if it is clean too, and is otherwise repeated in processes. Failures
 * come in series, so hosting then pauses until the next clean run.
 */
interface HostedPrograms {
  known?: KnownRun | undefined;
  isPaused?: boolean;
}

/** Each worker first reproduces the known run, so hosting fewer runs would not pay. */
const MIN_HOSTED_RUNS_PER_WORKER = 5;

/** Performs the runs in up to `jobs` worker processes. */
export async function runInWorkers(sink: RunSink, jobs: number, context: AppContext): Promise<void> {
  const { tasks, signal } = sink;
  const areSimulated = tasks.every(({ hostChoice }) => hostChoice.kind === 'sim');
  // Without --jobs, the pool begins with one worker, and adds others if they pay.
  const startsWithOne = areSimulated && tasks[0]!.request.jobs === undefined;
  // Hosting changes a worker's environment, which nodes in real time would inherit.
  const programsByIndex = findHostedPrograms(areSimulated ? tasks : [], startsWithOne ? 1 : jobs);
  const repetitions: WorkerRunTask[] = [];
  const unfinished = new Set<number>();
  const histories = new Map<number, string>();
  const progress = context.openProgress();
  const countRunsLeft = () => tasks.length - sink.countFinished() - unfinished.size;
  const showCount = () => progress.show('scenarios', `${sink.countFinished()} of ${tasks.length} done`);

  function takeTask(): WorkerRunTask | undefined {
    const task = sink.take();
    if (task === undefined) return undefined;
    const { index, hostChoice, request, scenario } = task;
    const programs = programsByIndex.get(index);
    unfinished.add(index);
    return {
      index,
      hostChoice,
      scenario: toPortableScenario(scenario),
      flags: request.flags,
      program: context.program,
      secrets: listSecrets(),
      sharing: sink.sharingOf(index),
      showsProgress: jobs === 1 && !sink.sharingOf(index).isQuiet,
      isHostable: programs !== undefined,
      hosting: programs?.isPaused ? undefined : programs?.known,
    };
  }

  function endRun(index: number, report: () => void): void {
    unfinished.delete(index);
    progress.clear();
    report();
    showCount();
  }

  showCount();
  try {
    await runWorkerPool<WorkerRunTask, WorkerRunResult, WorkerNews>({
      entry: 'src/app/run/run-worker.ts',
      jobs,
      countRunsLeft: startsWithOne ? countRunsLeft : undefined,
      signal,
      killSignal: 'SIGINT',
      isRealTime: !areSimulated,
      isPrivate: tasks.some(({ index, scenario }) =>
        listPerformers({ scenario, isSimulated: true, hooks: sink.sharingOf(index) }).some(({ close }) => close),
      ),
      isHosting: programsByIndex.size > 0,
      next: () => repetitions.shift() ?? takeTask(),
      onInterimResult(news) {
        if ('history' in news) histories.set(news.index, news.history);
        else if ('notice' in news) context.onNotice(news.notice);
        else progress.show(news.label, news.text);
      },
      onResult({ result, digest }, task) {
        const programs = programsByIndex.get(task.index) ?? {};
        if (digest !== undefined) programs.known ??= { scenario: task.scenario, digest };
        programs.isPaused = (task.hosting === undefined ? digest : result) === undefined;
        if (result === undefined) repetitions.push({ ...task, hosting: undefined });
        else endRun(task.index, () => sink.finish(result));
      },
      onWorkerExit({ index }, cause) {
        const hint = cause === 'SIGKILL' ? ' (the system may be out of memory; try fewer --jobs)' : '';
        endRun(index, () => sink.abort(index, `the worker process for this run exited with ${cause}${hint}`));
      },
    });
  } finally {
    progress.clear();
  }
  // An interrupt ends a worker at once while it starts or hosts a run. One that is blocked in a long step is killed.
  for (const index of unfinished) {
    const path = histories.get(index);
    const { seed } = tasks[index]!.scenario;
    // The report does not get the path, because such a history may be unreadable.
    if (path !== undefined && existsSync(path))
      context.onNotice(`The interrupted run (seed ${seed}) did not stop in time. Its partial history is ${path}`);
    sink.abort(index, 'interrupted', true);
  }
}

/** Returns, by the index of each run that may be hosted, the state that it shares with the runs of the same programs. */
function findHostedPrograms(tasks: readonly RunTask[], jobs: number): Map<number, HostedPrograms> {
  const hostable = tasks.filter(
    ({ scenario }) =>
      hasHostablePrograms(scenario) &&
      !listPerformers({ scenario, isSimulated: true, hooks: {} }).some(({ startsWorkers }) => startsWorkers),
  );
  const groups = Map.groupBy(hostable, ({ scenario }) => [...new Set(userCommandsOf(scenario).map(String))].join('\n'));
  const programsByIndex = new Map<number, HostedPrograms>();
  for (const group of groups.values()) {
    if (group.length < MIN_HOSTED_RUNS_PER_WORKER * jobs) continue;
    const programs: HostedPrograms = { known: group.map(({ scenario }) => findProbedRun(scenario)).find(Boolean) };
    for (const { index } of group) programsByIndex.set(index, programs);
  }
  return programsByIndex;
}
