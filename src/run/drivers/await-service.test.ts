import { probeClientOf } from '../../history/event.js';
import type { OperationRequest } from '../../system/clients/session.js';
import { awaitService, type ServicePorts } from './await-service.js';
import type { RequestGenerator } from './requests.js';

const NODES = ['n1', 'n2'];

/** Lists the requests and replies of a wait. The nodes serve every request, in the order of arrival. */
function traceProbes(isInTurn: boolean): string[] {
  const trace: string[] = [];
  const pending: (() => void)[] = [];
  function perform({ at, name }: OperationRequest, then: (completion: object) => void): void {
    trace.push(`${name} at ${at}`);
    pending.push(() => {
      trace.push(`${at} replies`);
      then({ kind: 'ok' });
    });
  }
  const ports = {
    nodes: NODES,
    operations: { put: { readOnly: false } },
    probeClients: new Map(NODES.map((node) => [probeClientOf(node), { perform }])),
    classify: () => ({ class: 'acknowledged' }),
    now: () => 0,
    schedule: (_time: number, action: () => void) => pending.push(action),
  } as unknown as ServicePorts;
  const requests = { generateFor: (_client, _index, target) => target } as RequestGenerator;
  awaitService({ mix: { put: 1 }, isInTurn, patience: 1e9 }, requests, ports, () => trace.push('done'));
  for (const action of pending) action();
  return trace;
}

test('probes all nodes at once', () => {
  expect(traceProbes(false)).toEqual(['put at n1', 'put at n2', 'n1 replies', 'n2 replies', 'done']);
});

test('with isInTurn, no probes overlap', () => {
  expect(traceProbes(true)).toEqual(['put at n1', 'n1 replies', 'put at n2', 'n2 replies', 'done']);
});
