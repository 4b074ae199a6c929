import type { FaultHost } from '../../../src/history/fault-kind-row.js';
import { FAULT_KINDS, type FaultKind, listFaultKinds } from '../../../src/history/fault-kinds.js';
import type { ScenarioRandom } from '../../campaigns/random-scenarios.js';
import { type Project, withScenario, withSystem } from './project.js';

/** A change to a project that does not affect what its system does. */
export type IrrelevantChange = (project: Project, random: ScenarioRandom) => Project;

/** A value for each kind of fault, or `undefined` if no simulator has that kind. */
const FAULT_VALUES: Record<FaultKind, unknown> = {
  partition: [['n1'], ['c1']],
  pause: 'n1',
  delay: '10ms',
  loss: 1,
  reorder: 1,
  duplicate: 1,
  'reset-connections': 'n1',
  split: 'n1',
  crash: 'n1',
  'power-loss': 'n1',
  'torn-write': 'n1',
  'failed-sync': 'n1',
  'slow-sync': 'n1',
  'disk-full': 'n1',
  skew: { node: 'n1', by: '1s' },
  'bit-flip': 'n1',
  broker: undefined,
  command: undefined,
  cut: undefined,
  stall: undefined,
  'lose-reply': 'n1',
  'lose-request': 'n1',
  action: 'compact',
  replace: 'n2',
  wipe: 'n2',
  upgrade: 'n1',
  restart: 'n1',
  failover: 'cache',
  'drop-connections': 'n1',
  hold: '10ms',
  random: { rate: '10/s', of: { crash: 1, loss: 1 }, for: '10ms' },
  nemesis: 'crash',
};

/** The options with which a fault breaks further guarantees. */
const HARSHER_OPTIONS: Partial<Record<FaultKind, object>> = {
  partition: { drop: true },
  delay: { overtake: true },
  duplicate: { by: '5ms' },
};

const UNREACHED_STARTS = [
  { at: '50m' },
  { at: '10m' },
  { when: { prints: 'no program prints this' } },
  { when: { disk: 'sync', nth: 1_000_000 } },
];

function addUnfiredFault(kind: FaultKind): IrrelevantChange {
  return (project, { pick }) => {
    const start = pick(...UNREACHED_STARTS);
    const hasOneNode = Object(project.scenario.nodes).count === 1;
    const timed = {
      [kind]: kind === 'partition' && !hasOneNode ? { isolate: 'n1' } : FAULT_VALUES[kind],
      ...pick({}, HARSHER_OPTIONS[kind]),
      ...start,
      ...(!FAULT_KINDS[kind].endsByItself && ('when' in start || pick(true, false)) && { for: '10ms' }),
      ...pick({}, { optional: true }),
    };
    const fault = kind === 'hold' ? { hold: FAULT_VALUES.hold, when: { message: 'never sent' } } : timed;
    // A fault's position selects its random choices, so the others must keep theirs.
    return withScenario(project, { faults: [...(project.scenario.faults ?? []), fault] });
  };
}

const addTrueRule: IrrelevantChange = (project, { pick }) => {
  // A rule must read a value, or else it has examined nothing.
  const body = pick('assert(JSON.stringify(operation))', 'if (!JSON.stringify(operation)) assert.fail()');
  const source = `export default { always: { 'operations are JSON': (operation) => { ${body}; } } };`;
  const changed = { ...project, rules: { ...project.rules, 'truism.mjs': source } };
  if (project.system === undefined) return { ...changed, checkers: ['truism.mjs'] };
  return withSystem(changed, { checks: [...(project.system.checks ?? ['default']), './truism.mjs'] });
};

const addCheck: IrrelevantChange = (project, { pick }) => {
  // The checks of a system file run even if the scenario's list leaves them out.
  const { checks = project.system === undefined ? ['default'] : pick(['default'], []) } = project.scenario;
  const candidates = ['protocol', { invariants: { optional: true } }, { 'vector-clock': { optional: true } }];
  const nameOf = (check: unknown) => (typeof check === 'string' ? check : Object.keys(check as object)[0]);
  const taken = [...checks, ...(project.system?.checks ?? [])].map(nameOf);
  return withScenario(project, {
    checks: [...checks, pick(...candidates.filter((one) => !taken.includes(nameOf(one))))],
  });
};

/** Some resemble the titles that Touchstone writes. */
const TITLES = [
  'generated scenario 7',
  'generated: crashes, partitions',
  'seed 3, shrunk',
  'no account is overdrawn',
  'PASS <&> "ok"',
];

/** Their values occur in what the programs print and return. */
const SECRETS = {
  DATABASE_URL: 'postgres://postgres:postgres@localhost/test',
  DB_PASSWORD: '1234',
  API_TOKEN: 'lock taken',
  CLIENT_SECRET: 'transfer',
  ADMIN_PASSWORD: 'value',
};

export const CHANGES_BESIDES_FAULTS: Readonly<Record<string, IrrelevantChange>> = {
  'a rule that is always true': addTrueRule,
  'another check': addCheck,
  'another title': (project, { pick }) => withScenario(project, { scenario: pick(...TITLES) }),
  'variables that look like secrets': (project) => ({ ...project, env: SECRETS }),
};

export function listUnfiredFaults(host: FaultHost): Record<string, IrrelevantChange> {
  // The projects have no groups.
  const kinds = listFaultKinds(({ hosts, aims }) => hosts[host] === 'yes' && aims !== 'group');
  return Object.fromEntries(kinds.map((kind) => [`a fault (${kind}) that cannot fire`, addUnfiredFault(kind)]));
}

export function listIrrelevantChanges(host: FaultHost): Record<string, IrrelevantChange> {
  return { ...listUnfiredFaults(host), ...CHANGES_BESIDES_FAULTS };
}

/** Returns a fault that cannot fire and about half of the other changes, as one change. */
export function combineChanges(host: FaultHost): IrrelevantChange {
  return (project, random) => {
    const others = Object.values(CHANGES_BESIDES_FAULTS).filter(() => random.pick(true, false));
    const changes = [random.pick(...Object.values(listUnfiredFaults(host))), ...others];
    return changes.reduce((changed, change) => change(changed, random), project);
  };
}
