// A job queue. n1 keeps the jobs, and leases each to a worker. If no result arrives in time, it leases the job again.
import { agree, type Request, reply, self, send, serve } from './protocol.js';

/** The bug to switch on: a worker whose job has been leased again can still finish it. */
const ACCEPT_STALE_LEASES = false;

const COORDINATOR = 'n1';
const LEASE_MS = 250;
const POLL_MS = 100;
const WORK_MS = 30;

interface Job {
  id: number;
  /** The fencing token: the number of the latest lease. */
  token: number;
  leasedUntil: number;
  result?: string;
}

const jobs = new Map<number, Job>();

function handleRequest(client: string, request: Request): void {
  if (self !== COORDINATOR) {
    send(COORDINATOR, { type: 'forward', client, request });
  } else if (request.type === 'submit') {
    if (!jobs.has(request.job)) jobs.set(request.job, { id: request.job, token: 0, leasedUntil: 0 });
    reply(client, request);
  } else {
    const finished = [...jobs.values()].filter((job) => job.result !== undefined);
    reply(client, request, { finished: finished.map((job) => job.id) });
  }
}

function leaseJob(worker: string): void {
  const job = [...jobs.values()].find(({ result, leasedUntil }) => result === undefined && leasedUntil < Date.now());
  if (job === undefined) return;
  job.token++;
  // Each lease is longer than the last, so that a job also finishes on a slow network.
  job.leasedUntil = Date.now() + LEASE_MS * job.token;
  send(worker, { type: 'lease', job: job.id, token: job.token });
}

function work(job: number, token: number): void {
  const result = `attempt ${token} by ${self}`;
  setTimeout(() => send(COORDINATOR, { type: 'finish', job, token, result }), WORK_MS);
}

function finishJob(id: number, token: number, result: string): void {
  const job = jobs.get(id);
  if (job === undefined) return;
  if (token !== job.token && !ACCEPT_STALE_LEASES) return;
  job.result = result;
  agree(`result/${id}`, result);
}

serve((src, body) => {
  switch (body.type) {
    case 'init':
      if (self !== COORDINATOR) setInterval(() => send(COORDINATOR, { type: 'poll' }), POLL_MS);
      return reply(src, body);
    case 'submit':
    case 'list':
      return handleRequest(src, body);
    case 'forward':
      return handleRequest(body.client, body.request);
    case 'poll':
      return leaseJob(src);
    case 'lease':
      return work(body.job, body.token);
    case 'finish':
      return finishJob(body.job, body.token, body.result);
  }
});
