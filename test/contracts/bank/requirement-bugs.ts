import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

const NODE = 'bank/javascript/node.mjs';

export const BANK_REQUIREMENT_BUGS: RequirementBugs = {
  'initial-balances': {
    diff: `
      ${NODE}
      -balances = init.config.balances;
      +balances = Object.fromEntries(Object.entries(init.config.balances).map(([name, balance]) => [name, balance || 20]));`,
  },
  durable: { mutant: 'no-sync', scenario: 'reference-power-failure' },
  'sync-recovered': {
    diff: `
      ${NODE}
       ftruncateSync(logFile, Buffer.from(saved).lastIndexOf('\\n') + 1);
      -fsyncSync(logFile);`,
  },
  'any-size': {
    scenario: 'reference-edge-size-1',
    diff: `
      ${NODE}
      -primary = init.node_ids[0];
      +primary = init.node_ids[1];`,
  },
  'any-node': {
    diff: `
      ${NODE}
      -else send(primary, { type: 'forward', client: src, request: body });`,
  },
  refusal: {
    diff: `
      ${NODE}
      -const isCovered = allowsOverdraft || balances[from] >= amount;
      +const isCovered = true;`,
  },
  'overdraft-allowed': {
    diff: `
      ${NODE}
      -allowsOverdraft = init.config.negativeBalances === true;`,
  },
  'atomic-read': {
    diff: `
      ${NODE}
      -balances[to] += amount;
      +setTimeout(() => (balances[to] += amount), 30);`,
  },
  'invalid-request': {
    scenario: 'reference-must-accounts',
    diff: `
      ${NODE}
      -return { type: 'error', code: 20, text: 'no such account' };
      +return { type: 'error', code: 14, text: 'no such account' };`,
  },
  'invalid-request-code': {
    diff: `
      ${NODE}
      -return { type: 'error', code: 20, text: 'no such account' };
      +return { type: 'error', code: 12, text: 'no such account' };`,
  },
  'unknown-type': {
    diff: `
      ${NODE}
      -return { type: 'error', code: 10, text: 'not supported' };
      +return { type: 'error', code: 12, text: 'not supported' };`,
  },
  'forwarded-errors': { mutant: 'timeout-as-failure' },
  retry: {
    scenario: 'reference-edge-late-retries',
    diff: `
      ${NODE}
      -if (!results.has(request.tx)) {
      +if (![...results.keys()].slice(-256).includes(request.tx)) {`,
  },
  'any-tx': {
    diff: `
      ${NODE}
      -function execute(request) {
      +function execute(request) {
      +request.tx = request.tx?.trim();`,
  },
  'tolerated-faults': { mutant: 'earlier-term-committed', scenario: 'reference-rival-transfers' },
  'money-conserved': {
    diff: `
      ${NODE}
      -return { type: 'balance_ok', balance: balances[request.account] };
      +return { type: 'balance_ok', balance: balances[request.account] + 1000 };`,
  },
  progress: {
    diff: `
      ${NODE}
      -else if (id === primary) reply(src, body, execute(body));
      +else if (body.type === 'balance') return;
      +else if (id === primary) reply(src, body, execute(body));`,
  },
  consistency: { mutant: 'follower-read', scenario: 'reference-one-client' },
  'true-order': { mutant: 'follower-read', scenario: 'reference-one-client' },
};
