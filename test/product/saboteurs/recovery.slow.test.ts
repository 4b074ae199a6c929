import { SYSTEMS } from '../../../src/banks/registry.js';
import { tallyRun } from '../../../src/features/search/explore/tally.js';
import { measureProfile } from '../../../src/features/search/generate/pilot.js';
import { createPilotScenario, deriveScenario } from '../../../src/features/search/generate/setups.js';
import { ERROR_CODES } from '../../../src/history/error-codes.js';
import type { Message } from '../../../src/hosts/node-api/message.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { correctNodeOf } from '../../support/saboteurs/correct-nodes.js';
import { sabotageProgram, UNAVAILABLE } from '../../support/saboteurs/saboteurs.js';

function pilotOf(name: string, program: NodeProgram<never>) {
  return createPilotScenario({ ...SYSTEMS[name]!, program: program as NodeProgram<unknown> }, { nodes: 3 });
}

test.each([
  ['g-set', 'add', 'preconditionFailed'],
  ['broadcast', 'broadcast', 'notSupported'],
  ['kafka', 'send', 'abort'],
] as const)('a %s node has not recovered if it answers every later %s with %s', (name, type, error) => {
  const system = SYSTEMS[name]!;
  let updates = 0;
  const program = sabotageProgram(system, correctNodeOf(system)!, (request) =>
    request.body.type === type && ++updates > 3
      ? request.reply({ type: 'error', code: ERROR_CODES[error].code })
      : request.execute(),
  );
  expect(Object.keys(tallyRun(checkInSimulation(pilotOf(name, program))).rules)).toEqual(['progress/unrecovered']);
});

test('an update that is unavailable after a fault has not recovered, even if it never succeeded', () => {
  const system = SYSTEMS['branch-bank']!;
  const program = sabotageProgram(system, correctNodeOf(system)!, (request) =>
    request.body.type === 'deposit' ? request.reply(UNAVAILABLE) : request.execute(),
  );
  const scenario = deriveScenario(pilotOf(system.name, program), 3, {
    scenario: 'an early fault',
    workload: { operations: 20, calm: 'all' },
    faults: [{ at: '0ms', for: '10ms', pause: 'n1' }],
  });
  expect(Object.keys(tallyRun(checkInSimulation(scenario)).rules)).toContain('progress/unrecovered');
});

test.each([
  ['drop requests only until the election', false],
  ['reject requests until the election, and ignore them as followers', true],
])('the pilot recognizes nodes that %s', (_, ignoresRequests) => {
  const program: NodeProgram<never> = (node) => {
    let hasLeader = false;
    node.after(40_000, () => (hasLeader = true));
    function echo(request: Message): void {
      if (hasLeader && (node.id === 'n0' || !ignoresRequests))
        node.reply(request, { type: 'echo_ok', echo: request.body.echo });
      else if (!hasLeader && ignoresRequests) node.reply(request, UNAVAILABLE);
    }
    return { echo };
  };
  expect(measureProfile(pilotOf('echo', program))).toMatchObject({ ignoresRequests });
});
