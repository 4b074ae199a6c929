/**
 * A server runs with one worker process. Each worker loads the whole application, and a suite starts it hundreds of times.
 * Races between processes are tested with `count` instead, where Touchstone chooses which process gets a request.
 */

const WORKER_COUNT = String.raw`(?:"[^"]*"|'[^']*'|\$\(\(.*?\)\)|\$\([^)]*\)|[^\s'"]+)`;
const WORKER_OPTIONS = [
  ['gunicorn|hypercorn|puma|sanic', '--workers[ =]|-w ?'],
  ['uvicorn|fastapi|granian', '--workers[ =]'],
  ['uwsgi', '--(?:processes|workers)[ =]|-p '],
  ['celery', '--concurrency[ =]|-c ?'],
  ['dramatiq', '--processes[ =]|-p '],
].map(
  ([programs, option]) => new RegExp(String.raw`(?<=\b(?:${programs})\b[^&;|]* (?:${option}))${WORKER_COUNT}`, 'g'),
);

/** The command line of these servers overrides their file of settings, which can compute any number. */
const WITH_SETTINGS =
  /^(?!.* (?:--workers|-w))((?:\S+=\S* )*(?:python3 -m )?(?:guni|hyper)corn)(?=(?: .*)? (?:-c|--config)[ =])/;
/** Celery's other pools have one process, whatever their concurrency. */
const THREAD_POOL = /\bcelery\b.* (?:-P ?|--pool[ =])(?:threads|gevent|eventlet)/;

export const WORKER_VARIABLE = /^(WEB_CONCURRENCY|((UVICORN|GUNICORN|HYPERCORN|GRANIAN|PUMA|WEB)_)(NUM_)?WORKERS)$/;

export function keepOneWorker(step: string): string {
  if (THREAD_POOL.test(step)) return step;
  if (WITH_SETTINGS.test(step)) return step.replace(WITH_SETTINGS, '$1 --workers 1');
  return WORKER_OPTIONS.reduce((text, option) => text.replace(option, (count) => (count === '0' ? count : '1')), step);
}

export function hasSeveralWorkers(step: string): boolean {
  return keepOneWorker(step) !== step;
}

/** Returns how many members run a service, and a comment if that differs from what Compose runs. */
export function chooseMemberCount(
  replicas: number,
  command: string,
  hadWorkers: boolean,
): { count: number; comment?: string } {
  if (!hadWorkers || replicas > 1) return { count: replicas };
  return isSerialServer(command)
    ? {
        count: 2,
        comment: 'Two members with one worker process each replace the workers of Compose, so that they can race.',
      }
    : { count: 1, comment: 'It has one worker process here. To test races between processes, add count: 2.' };
}

/** Whether a worker process takes one request or job at a time, so that a single one could never race. */
function isSerialServer(command: string): boolean {
  if (/\bgunicorn\b/.test(command)) return !/ (-k|--worker-class|--threads)\b/.test(command);
  // Two schedulers would send each periodic job twice.
  return /\b(celery|uwsgi)\b/.test(command) && !/ (--threads|-B|--beat)\b/.test(command);
}
