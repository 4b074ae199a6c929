import { appendFileSync, readFileSync } from 'node:fs';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { combineStores } from '../stores/stores.js';
import type { Adapter } from './adapter.js';
import type { StateCall } from './api/adapter-protocol.js';
import type { GroupState } from './api/group-state.js';
import type { Cluster } from './api/members.js';
import { captureModuleVariables } from './module-variables.js';
import { saveVariables } from './saved-variables.js';

/** What every trial starts from: the groups' stores, and the adapter's variables. Only a run with trials loads this file. */
export interface TrialState {
  adapter: Adapter | undefined;
  /** Returns the value of the reply. */
  serve(call: StateCall): Promise<unknown>;
  /** Repeats the calls that another process has served since the last time. */
  catchUp(): Promise<void>;
}

export interface TrialStateOptions {
  groups: readonly GroupState[];
  cluster: Cluster;
  /** In real time, each member's requests have a process of their own. It learns of the calls through this file. */
  callsFile: string | undefined;
  load(): Promise<Adapter | undefined>;
  importModule(path: string): Promise<unknown>;
  closeConnections(): Promise<unknown>;
}

/** The calls that other processes repeat. */
type RepeatedCall = Exclude<StateCall, { hook: 'hurry-state' | 'write-state' }>;

export async function loadTrialState(options: TrialStateOptions): Promise<TrialState> {
  const { groups, cluster, callsFile, load, importModule, closeConnections } = options;
  const modules = await captureModuleVariables(load);
  const resetVariables = saveVariables(modules);
  let stores = combineStores(groups, cluster, importModule);
  let restoreVariables: (() => void) | undefined;
  /** Restores the variables of each mark. */
  let marks: (() => void)[] = [];

  function requireSave(): void {
    if (restoreVariables === undefined) throw new Error('the state has not been saved');
  }

  // Connections are closed first, because `close` may change variables or end a transaction.
  const hooks: { [Call in RepeatedCall as Call['hook']]: (call: Call) => Promise<unknown> } = {
    async 'save-state'({ unmoved, idOffset }) {
      await closeConnections();
      const omissions = await stores.save(unmoved, idOffset);
      restoreVariables = saveVariables(modules);
      return { omissions };
    },
    async 'read-state'() {
      if (marks.length === 0) requireSave();
      return stores.read();
    },
    async 'restore-state'({ unmoved }) {
      requireSave();
      await closeConnections();
      await stores.restore(unmoved);
      restoreVariables!();
    },
    async 'mark-state'({ idOffset }) {
      await closeConnections();
      const omissions = await stores.mark(idOffset);
      marks.push(saveVariables(modules));
      restoreVariables = undefined;
      return { omissions };
    },
    async 'rewind-state'({ mark }) {
      if (marks[mark] === undefined) throw new Error(`the state has no mark ${mark}`);
      await closeConnections();
      marks.length = mark + 1;
      restoreVariables = undefined;
      await stores.rewind(mark);
      marks[mark]();
    },
    async 'reset-state'() {
      await closeConnections();
      stores.disconnect();
      stores = combineStores(groups, cluster, importModule);
      restoreVariables = undefined;
      marks = [];
      resetVariables();
    },
  };
  const execute = (call: RepeatedCall) => hooks[call.hook](call as never);

  const announce = (text: string) => callsFile && appendFileSync(callsFile, text);
  let repeatedCount = 0;
  let repeating: Promise<unknown> = Promise.resolve();
  announce('');
  return {
    adapter: modules.exports,
    async serve(call) {
      if (call.hook === 'hurry-state') return stores.redeliver?.(call.receipts);
      if (call.hook === 'write-state') {
        if (marks.length === 0) requireSave();
        return stores.write(call.group, call.change);
      }
      const value = await execute(call);
      announce(`${JSON.stringify(call)}\n`);
      return value;
    },
    async catchUp() {
      const missed = readFileSync(callsFile!, 'utf8').split('\n').slice(repeatedCount, -1);
      repeatedCount += missed.length;
      for (const line of missed) repeating = repeating.then(() => execute(parseExactJson(line)));
      await repeating;
    },
  };
}
