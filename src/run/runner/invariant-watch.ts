import { type InvariantClaim, isInvariantKind } from '../../../checkers/evidence/replicas/invariant-events.js';
import { createViolationDetector } from '../../../checkers/more/invariants/conflicts.js';
import {
  addConvergingValue,
  type ConvergingValues,
  findLaggards,
} from '../../../checkers/more/invariants/convergence.js';
import type { NewEvent } from '../../history/event.js';
import type { SystemSpec } from '../../history/header.js';
import { parseExactJson } from '../../history/json/exact-json.js';
import { lazyJsonText } from '../../history/json/lazy-json.js';
import { createWipeCounter, type OperatorStep } from '../../history/operator-steps.js';
import type { RunContext } from './run-context.js';

/** Follows the invariants that nodes and members report, so that a run can stop early or wait for its replicas. */
export interface InvariantWatch {
  observe(event: NewEvent, row: number): void;
  /** Returns whether an invariant was violated or a member has exited. It only saves time: the checkers give the verdict. */
  hasViolation(): boolean;
  /**
   * Waits until every running node has the highest `monotonic` values with `converges` so far, or has stood still for
   * `limits.patience`.
   */
  awaitCatchUp(run: RunContext, listRunning: () => string[], then: () => void): void;
}

/** A node that keeps working off its backlog is awaited for this many times `limits.patience`. */
const MAX_PATIENT_WAITS = 100;

/** Reading every report takes time, so only a run that can stop early `detectsViolations`. */
export function createInvariantWatch(spec: SystemSpec, detectsViolations: boolean): InvariantWatch {
  const values: ConvergingValues = new Map();
  const violates = createViolationDetector();
  const wipes = createWipeCounter();
  let hasViolation = false;

  function addClaim(kind: string, claim: InvariantClaim): void {
    const isCurrent = (claim.wipes ?? 0) === wipes.count(claim.node);
    if (kind === 'monotonic' && 'converges' in claim.body && isCurrent) addConvergingValue(values, claim);
    hasViolation ||= detectsViolations && isInvariantKind(spec, kind) && violates(kind, claim);
  }

  function addOperatorStep(step: OperatorStep): void {
    wipes.add(step);
    if (step.step === 'wipe') for (const byNode of values.values()) byNode.delete(step.member);
  }

  return {
    observe({ v, k, node, life, body }, row) {
      hasViolation ||= k === 'member-exit';
      if (v === 'run' && k === 'operator') addOperatorStep(JSON.parse(textOf(body)));
      if (v === 'node' ? !(detectsViolations || k === 'monotonic') : k !== 'member-event') return;
      const text = textOf(body);
      if (!detectsViolations && !text.includes('"converges"')) return;
      const fields = Object(parseExactJson(text || '{}'));
      if (v === 'node') return addClaim(k, { row, node: node!, life: life!, body: fields });
      const { member, event } = fields;
      if (event !== undefined)
        addClaim(event.kind, {
          row,
          node: member,
          life: fields.life,
          wipes: wipes.count(member, fields.life),
          body: event,
        });
    },
    hasViolation: () => hasViolation,
    awaitCatchUp({ host, header, scenario: { limits }, record, phase }, listRunning, then) {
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

export function textOf(body: NewEvent['body'] = ''): string {
  if (typeof body === 'string') return body;
  return body instanceof Uint8Array ? Buffer.from(body).toString() : lazyJsonText(body);
}
