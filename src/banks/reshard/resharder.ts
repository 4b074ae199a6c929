import type { MigrationArguments } from '../../system/clients/migration.js';
import {
  DEFAULT_RESHARD_WINDOW,
  type Resharder,
  type ResharderPorts,
  type ReshardRequest,
} from '../../system/resharding.js';
import { moveAccounts, type RequestedMove } from './move-accounts.js';
import { planResharding } from './plan.js';
import type { ReshardPlan } from './problem.js';

/** Counts accounts. One that was in its target cluster from the start is in neither count. */
interface MoveResult {
  moved: number;
  /** Accounts whose migration was not acknowledged. It may still take effect. */
  unmoved: number;
}

export function createResharder(ports: ResharderPorts): Resharder {
  const { latest, announce } = ports.placement;
  /** The node of each cluster that last acknowledged a migration. */
  const contacts = new Map<string, string>();

  function plan({ last = DEFAULT_RESHARD_WINDOW, imbalance, maxMoves, minGain }: ReshardRequest): ReshardPlan {
    const { clusters, ownerOf } = latest;
    const owned = new Map(clusters.map((cluster) => [cluster, [] as string[]]));
    for (const account of ports.accounts) owned.get(ownerOf(account)!)!.push(account);
    const sizes = Object.fromEntries([...owned].map(([cluster, accounts]) => [cluster, accounts.length]));
    // A step may name an account that does not exist.
    const transactions = ports.transfers.filter((accounts) => accounts.every(ownerOf)).slice(-last);
    return planResharding(
      { clusters, ownerOf, sizes, transactions, accountsOf: (cluster) => owned.get(cluster)! },
      { imbalance, maxMoves, minGain, seed: ports.seed },
    );
  }

  function execute(moves: readonly RequestedMove[], notifyClients: boolean, done: (result: MoveResult) => void): void {
    const pending = moves.filter(({ account, to }) => latest.ownerOf(account) !== to);

    function migrate(args: MigrationArguments, then: (isMoved: boolean) => void): void {
      const at = contacts.get(args.from) ?? latest.nodesOf(args.from)![0]!;
      ports.migrate(at, args, (completion) => {
        contacts.set(args.from, completion?.repliers?.at(-1) ?? at);
        if (notifyClients) for (const account of args.accounts) announce(account, latest.ownerOf(account)!);
        then(completion?.kind === 'ok');
      });
    }

    moveAccounts(pending, { placement: latest, migrate, wait: ports.wait }, (unmoved) => {
      done({ moved: pending.length - unmoved.length, unmoved: unmoved.length });
    });
  }

  return {
    move({ accounts, to, notifyClients = false }, done) {
      const moves = [...new Set(accounts)].map((account) => ({ account, to }));
      execute(moves, notifyClients, (result) => {
        ports.record({ v: 'run', k: 'resharded', body: JSON.stringify(result) });
        done();
      });
    },
    reshard(request, done) {
      const planned = plan(request);
      const row = ports.record({ v: 'run', k: 'planned', body: JSON.stringify(planned) });
      if (request.planOnly === true) return done();
      execute(planned.moves, request.notifyClients === true, (result) => {
        ports.record({ v: 'run', k: 'resharded', body: JSON.stringify({ ...result, plan: row }) });
        done();
      });
    },
  };
}
