import {
  addConvergingValue,
  type ConvergingValues,
  findLaggards,
} from '../../../../checkers/invariants/convergence.js';
import type { NewEvent } from '../../../history/event.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { lazyJsonText } from '../../../history/json/lazy-json.js';
import type { RunContext } from './run-context.js';

/** Follows the `monotonic` values with `converges`, so that a run can wait for its replicas to catch up. */
export interface CatchUpWait {
  observe(event: NewEvent, row: number): void;
  /** Waits until every running node has the highest values so far, or has stood still for `limits.patience`. */
  wait(run: RunContext, listRunning: () => string[], then: () => void): void;
}

/** A node that keeps working off its backlog is awaited for this many times `limits.patience`. */
const MAX_PATIENT_WAITS = 100;

export function createCatchUpWait(): CatchUpWait {
  const values: ConvergingValues = new Map();

  return {
    observe({ v, k, node, life, body }, row) {
      if (!(v === 'node' && k === 'monotonic') && k !== 'member-event') return;
      const text = textOf(body);
      if (!text.includes('"converges"')) return;
      const fields = Object(parseExactJson(text));
      if (v === 'node') addConvergingValue(values, { row, node: node!, life: life!, body: fields });
      else if (fields.event?.kind === 'monotonic')
        addConvergingValue(values, { row, node: fields.member, life: fields.life, body: fields.event });
    },
    wait({ host, header, scenario: { limits }, record, phase }, listRunning, then) {
      if (values.size === 0) return then();
      const targets = new Map([...values].map(([key, byNode]) => [key, new Map(byNode)]));
      const patience = limits.patience ?? limits.settle;
      const clock = () => host.now() - (host.lagTime?.() ?? 0);
      const start = clock();
      let progress = { state: '', time: start };
      const check = (): void => {
        if (phase() !== 'settling') return;
        const running = listRunning();
        const laggards = findLaggards(header, running, targets, values);
        const state = laggards.map(({ node, own }) => `${node} ${own?.body.value}`).join();
        if (state !== progress.state) progress = { state, time: clock() };
        const isStuck = clock() >= progress.time + patience;
        if (laggards.length === 0 || isStuck) record({ v: 'run', k: 'catch-up', body: JSON.stringify({ running }) });
        if (laggards.length === 0 || isStuck || clock() >= start + MAX_PATIENT_WAITS * patience) then();
        else host.schedule(host.now() + limits.quiet, check);
      };
      check();
    },
  };
}

function textOf(body: NewEvent['body'] = ''): string {
  if (typeof body === 'string') return body;
  return body instanceof Uint8Array ? Buffer.from(body).toString() : lazyJsonText(body);
}
