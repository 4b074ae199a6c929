import { setTimeout as sleep } from 'node:timers/promises';
import { MIGRATION_PROBLEMS, type Migration } from '../adapter/api/migration.js';
import type { MemberServer } from './member-server.js';
import type { StoreGuard } from './ownership/store-guard.js';

const POLL_INTERVAL_MS = 25;

/** Rejects with a message for the user. The processes that are left then end when their servers are closed. */
export async function runRealMigration(
  migration: Migration,
  serverOf: (member: string) => MemberServer,
  { awaitStoresFor }: StoreGuard,
  closing: AbortSignal,
): Promise<void> {
  const { servers, jobs } = migration;
  const timeoutMs = migration.timeout / 1e6;
  let problem: string | undefined;

  async function waitUntil(isDone: () => boolean, explainTimeout: () => string): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    while (!isDone()) {
      if (problem !== undefined || performance.now() > deadline) throw new Error(problem ?? explainTimeout());
      await sleep(POLL_INTERVAL_MS, undefined, { signal: closing });
    }
  }

  async function serve(name: string): Promise<void> {
    if (await awaitStoresFor(name))
      serverOf(name).migration.serve((why) => (problem ??= MIGRATION_PROBLEMS.serverExited(name, why)));
  }

  for (const stage of servers) {
    await Promise.all(stage.map(serve));
    for (const { name, isListening, tail } of stage.map(serverOf))
      await waitUntil(isListening, () => MIGRATION_PROBLEMS.notReady(name, tail()));
  }
  for (const [index, { member, command }] of jobs.entries()) {
    let isDone = false;
    serverOf(member).migration.run(command, (why) => {
      if (why === undefined) isDone = true;
      else problem ??= MIGRATION_PROBLEMS.failed(migration, index, why);
    });
    await waitUntil(
      () => isDone,
      () => MIGRATION_PROBLEMS.timedOut(migration, index, serverOf(member).tail()),
    );
  }
  for (const name of new Set([...servers.flat(), ...jobs.map(({ member }) => member)]))
    if (!(await serverOf(name).migration.finish(timeoutMs))) throw new Error(MIGRATION_PROBLEMS.notStopped(name));
}
