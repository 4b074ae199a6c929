// The reference node of SPEC.md. The setting `bug` turns on one of the mutants in system.yaml.
import { type BodyOf, type Handlers, type Message, type ReplyOf, serve } from 'touchstone/node';
import type { JobQueueProtocol as Protocol } from './protocol.ts';

type Request = Message<BodyOf<Protocol, 'submit' | 'list'>>;

const COORDINATOR = 'n1';
const WORK_MS = 30;
const MALFORMED_REQUEST = 12;

interface Job {
  /** The fencing token: the number of the latest lease. */
  token: number;
  result?: string;
}

serve<Protocol>((node, { leaseMs, bug }): Handlers<Protocol> => {
  const jobs = new Map<number, Job>();
  const workers = node.peers.length > 0 ? node.peers : [node.id];
  let leases = 0;

  function lease(id: number, job: Job): void {
    if (job.result !== undefined) return;
    job.token++;
    node.send(workers[leases++ % workers.length], { type: 'lease', job: id, token: job.token });
    if (bug !== 'endless-lease') node.after(leaseMs * job.token, () => lease(id, job));
  }

  function execute(body: Request['body']): ReplyOf<Protocol, 'submit' | 'list'> {
    if (body.type === 'list') {
      const finished = [...jobs].filter(([, job]) => job.result !== undefined || bug === 'lists-unfinished');
      return { type: 'list_ok', finished: finished.map(([id]) => id) };
    }
    if (!Number.isInteger(body.job) && bug !== 'any-job')
      return { type: 'error', code: MALFORMED_REQUEST, text: 'job must be an integer' };
    if (!jobs.has(body.job) || bug === 'submit-resets') {
      const job = { token: 0 };
      jobs.set(body.job, job);
      lease(body.job, job);
    }
    return { type: 'submit_ok' };
  }

  function handleRequest(request: Request): void {
    if (node.id === COORDINATOR) node.reply(request, execute(request.body));
    else if (request.body.type === 'submit' && bug === 'not-forwarded') node.reply(request, { type: 'submit_ok' });
    else node.send(COORDINATOR, request.body, ({ body }) => node.reply(request, body));
  }

  node.state(() => ({ leases, jobs }));

  return {
    submit: handleRequest,
    list: handleRequest,
    lease({ body: { job, token } }) {
      const result = `attempt ${token} by ${node.id}`;
      node.after(WORK_MS, () => node.send(COORDINATOR, { type: 'finish', job, token, result }));
    },
    finish({ body: { job: id, token, result } }) {
      const job = jobs.get(id);
      if (job === undefined || (token !== job.token && bug !== 'stale-lease')) return;
      job.result = result;
      node.record('agree', { key: `result/${id}`, value: result });
    },
  };
});
