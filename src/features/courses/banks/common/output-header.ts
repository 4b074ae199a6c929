import { type Header, HISTORY_FORMAT } from '../../../../history/header.js';

/** Creates the header of a history that is built from an assignment output. Such a history has no run and no faults. */
export function createOutputHeader({
  spec,
  accounts,
  nodes,
  clients,
  checks,
  damage,
}: Pick<Header, 'spec' | 'accounts' | 'nodes' | 'clients' | 'checks' | 'damage'>): Header {
  return {
    touchstone: 'history',
    format: HISTORY_FORMAT,
    tool: 'output',
    run: 'output',
    sealed: false,
    host: 'import',
    system: spec.name,
    spec,
    config: {},
    accounts,
    nodes,
    clients,
    seed: 0,
    checks,
    conditions: { loss: false, duplication: false, reordering: false, crashes: false },
    scenario: null,
    identities: 'trusted',
    ...((damage?.disagreement ?? damage?.wrongTotal) && { damage }),
  };
}
