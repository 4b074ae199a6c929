import { NODE_KINDS } from '../history/event.js';
import { holdersOf, rolesOf } from '../history/groups.js';
import { nearest } from '../nearest.js';
import { ConfigError, type System } from '../systems/system.js';
import { resolveChecks, resolveExpectation } from './checks.js';
import type { Draft } from './draft.js';
import { resolveFaults } from './faults.js';
import { resolveFinally } from './final-states.js';
import { nodeIds, resolveNodes } from './nodes.js';
import type { Limits, Scenario } from './scenario.js';
import { durationAt, NO_TIME, positiveDurationAt, spanAt } from './spans.js';
import { clientIds, resolveSteps } from './steps.js';
import { resolveWorkload } from './workload.js';
import type { WholeWorld } from './world.js';

/**
 * Fills in what a scenario leaves out and checks what no schema can see. Reads only what is sound so far, so that one
 * mistake is not told twice; the result is of use only if the draft has no problem afterwards.
 */
export function resolve(draft: Draft, world: WholeWorld): Scenario {
  const { value } = draft;
  const system = Object.hasOwn(world.systems, String(value.system)) ? world.systems[String(value.system)] : undefined;
  const nodes = nodeIds(draft);
  const clients = clientIds(draft, nodes);
  const config = resolveConfig(draft, system, nodes);
  const workload = draft.sound(['workload']) ? resolveWorkload(draft, system, nodes) : undefined;
  const accounts = config && system ? Object.keys(system.accounts(config, nodes)) : undefined;
  const groups = config && system?.groups?.(config, nodes);
  const known = groups && holdersOf({ groups, nodes, spec: system!.spec });
  const holders = (account: string) => known?.nodes[known.ofAccount(account)] ?? nodes;
  const steps = resolveSteps(draft, {
    system,
    nodes,
    accounts: accounts ?? [],
    holders,
    areNamesOpen: world.areNamesOpen === true,
  });
  oneOfTwo(draft);
  const finally_ = resolveFinally(draft, accounts);
  const checks = draft.sound(['checks']) ? resolveChecks(draft, system) : [];
  const network = draft.sound(['network']) ? resolveNetwork(draft) : undefined;
  const names = {
    nodes,
    clients,
    roles: system === undefined ? [] : Object.keys(rolesOf({ spec: system.spec, ...(groups && { groups }) })),
    areRolesOpen: system?.groups !== undefined && groups === undefined,
    messages: system === undefined ? [] : [...new Set([...Object.keys(system.spec.messages), 'error'])],
    events: system === undefined ? [] : [...Object.keys(system.spec.events), NODE_KINDS.timer, NODE_KINDS.synced],
    host: value.host,
  };

  return {
    name: String(value.scenario),
    file: draft.file,
    system: String(value.system),
    seed: (value.seed as number | undefined) ?? 1,
    host: (value.host as Scenario['host'] | undefined) ?? 'any',
    nodes: resolveNodes(draft, nodes),
    config: config ?? {},
    ...(workload && { workload }),
    ...(steps && { steps }),
    ...(finally_ && { finally: finally_ }),
    network: network ?? { delay: NO_TIME, order: 'fifo', loss: 0, duplicate: 0, inbox: DEFAULT_INBOX },
    faults: resolveFaults(draft, world.faults, names),
    checks,
    expect: resolveExpectation(draft, checks),
    limits: draft.sound(['limits']) ? resolveLimits(draft, config && system?.longestSilence?.(config)) : DEFAULT_LIMITS,
    source: value,
  };
}

const DEFAULT_INBOX = 2e6;
const DEFAULT_LIMITS: Limits = { quiet: 500e6, settle: 30e9, timeout: 5e9, start: 10e9 };

function resolveConfig(
  draft: Draft,
  // biome-ignore lint/suspicious/noExplicitAny: each system has its own type of configuration, which only it reads.
  system: System<any> | undefined,
  nodes: readonly string[],
): Record<string, unknown> | undefined {
  if (system === undefined || !draft.sound(['config']) || !draft.sound(['nodes'])) return undefined;
  try {
    return system.configure((draft.value.config as Record<string, unknown> | undefined) ?? {}, nodes);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    draft.complain({ path: ['config', ...error.path], message: error.message });
    return undefined;
  }
}

function oneOfTwo(draft: Draft): void {
  const { workload, steps } = draft.value;
  if (workload !== undefined && steps !== undefined) {
    const path = ['steps'];
    draft.complain({
      path,
      key: true,
      message: 'the scenario has both a workload and steps',
      expected: 'one of the two',
    });
  }
  if (!('workload' in draft.value) && !('steps' in draft.value) && !hasNearlyOneOf(draft)) {
    draft.complain({
      path: [],
      message: 'the scenario does nothing',
      expected: 'workload: {operations: 100}, or steps: [...]',
    });
  }
}

/** A misspelt `workload` or `steps` has been reported already. */
function hasNearlyOneOf(draft: Draft): boolean {
  return Object.keys(draft.value).some((key) => nearest(key, ['workload', 'steps']) !== undefined);
}

function resolveNetwork(draft: Draft): Scenario['network'] {
  const given = (draft.value.network ?? {}) as Partial<Record<string, unknown>>;
  return {
    delay: spanAt(draft, ['network', 'delay'], given.delay),
    order: (given.order as 'fifo' | 'any' | undefined) ?? 'fifo',
    loss: (given.loss as number | undefined) ?? 0,
    duplicate: (given.duplicate as number | undefined) ?? 0,
    inbox: given.inbox === undefined ? DEFAULT_INBOX : durationAt(draft, ['network', 'inbox'], given.inbox),
  };
}

/** A system at rest is quiet for longer than one that is about to go on. */
function resolveLimits(draft: Draft, longestSilence = 0): Limits {
  const given = (draft.value.limits ?? {}) as Record<string, unknown>;
  const silence = longestSilence * 1e6;
  const usual = {
    ...DEFAULT_LIMITS,
    quiet: Math.max(DEFAULT_LIMITS.quiet, silence),
    settle: Math.max(DEFAULT_LIMITS.settle, SILENCES_TO_SETTLE * silence),
  };
  const limit = (name: keyof Limits): number => {
    if (given[name] === undefined) return usual[name];
    return positiveDurationAt(draft, ['limits', name], given[name]);
  };
  const limits = { quiet: limit('quiet'), settle: limit('settle'), timeout: limit('timeout'), start: limit('start') };
  if (given.quiet === undefined && limits.settle <= silence) {
    const message = `no run can settle in that time: its nodes may be silent for ${longestSilence} ms and then go on`;
    draft.complain({ path: ['limits', 'settle'], message, expected: 'a longer time, or a "quiet" of your own' });
  }
  return limits;
}

/** A few elections and repeated questions, one after the other. */
const SILENCES_TO_SETTLE = 10;
