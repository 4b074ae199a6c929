import { integerIn, keyedRandom } from '../../src/hosts/node-api/random.js';
import {
  applyUpdate,
  type Balances,
  drawUpdate,
  formatLedgerHistory,
  type LedgerUpdate,
  listShortAccounts,
  type PickInteger,
} from '../support/open-bank/ledger-updates.js';

const ACCOUNTS = ['a1', 'a2', 'a3', 'a4', 'a5'];
const CLIENTS = 4;
const NODES = ['n1', 'n2', 'n3'];

/**
 * Returns the history of a linearizable bank whose replies have no evidence. All clients overlap in each round. With
 * `hasPosts`, two thirds of the updates are posts, deposits and withdrawals.
 */
export function generateLedgerHistory(operations: number, hasPosts: boolean): Buffer {
  const random = keyedRandom(1, 'ledger', '');
  let draws = 0;
  const pick: PickInteger = (low, high) => integerIn(random(draws++), low, high);
  const accounts: Balances = Object.fromEntries(ACCOUNTS.map((account) => [account, 20]));
  let balances = accounts;

  function nextUpdate(): LedgerUpdate {
    const update = drawUpdate(pick, ACCOUNTS);
    return hasPosts || update.legs.length === 2 ? update : nextUpdate();
  }

  function execute(tx: string): [request: object, result: object] {
    const kind = pick(0, 3);
    const account = ACCOUNTS[pick(0, ACCOUNTS.length - 1)]!;
    if (kind === 0) return [{ do: 'balances' }, { balances }];
    if (kind === 1) return [{ do: 'balance', account }, { balance: balances[account] }];
    const update = nextUpdate();
    const isApplied = listShortAccounts(balances, update).length === 0;
    if (isApplied) balances = applyUpdate(balances, update);
    return [{ ...update.request, tx }, { result: isApplied ? 'applied' : 'refused' }];
  }

  const events: object[] = [];
  for (let done = 0; done < operations; done += CLIENTS) {
    const round = Array.from({ length: CLIENTS }, (_, i) => execute(`t${done + i}`));
    const shift = pick(0, CLIENTS - 1);
    const byClient = round.map((_, i) => ({ node: `c${i + 1}`, call: round[(i + shift) % CLIENTS]! }));
    for (const { node, call } of byClient)
      events.push({ v: 'client', k: 'invoke', node, body: { ...call[0], at: NODES[pick(0, NODES.length - 1)] } });
    for (const { node, call } of byClient) events.push({ v: 'client', k: 'ok', node, body: call[1] });
  }
  events.push(
    { v: 'run', k: 'settled' },
    { v: 'client', k: 'invoke', node: 'harness', body: { do: 'balances', at: 'n1' } },
    { v: 'client', k: 'ok', node: 'harness', body: { balances } },
  );
  return formatLedgerHistory(events, { accounts, nodes: NODES });
}
