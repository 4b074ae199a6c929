import type { StateCall } from '../api/adapter-protocol.js';
import type { GroupState } from '../api/group-state.js';
import type { Cluster } from '../api/members.js';
import { combineStores } from '../stores/stores.js';
import type { Adapter } from './adapter.js';
import { captureModuleVariables } from './module-variables.js';
import { saveVariables } from './saved-variables.js';

/** What every trial starts from: the groups' stores, and the adapter's variables. Only a run with trials loads this file. */
export interface TrialState {
  adapter: Adapter;
  /** Each returns the value of its reply. */
  hooks: Record<StateCall['hook'], () => Promise<unknown>>;
}

export interface TrialStateOptions {
  groups: readonly GroupState[];
  cluster: Cluster;
  load(): Promise<Adapter>;
  importModule(path: string): Promise<unknown>;
  closeConnections(): Promise<unknown>;
}

export async function loadTrialState(options: TrialStateOptions): Promise<TrialState> {
  const { groups, cluster, load, importModule, closeConnections } = options;
  const modules = await captureModuleVariables(load);
  const resetVariables = saveVariables(modules);
  let stores = combineStores(groups, cluster, importModule);
  let restoreVariables: (() => void) | undefined;

  function requireSave(): void {
    if (restoreVariables === undefined) throw new Error('the state has not been saved');
  }

  // Connections are closed first, because `close` may change variables or end a transaction.
  const hooks: TrialState['hooks'] = {
    async 'save-state'() {
      await closeConnections();
      const omissions = await stores.save();
      restoreVariables = saveVariables(modules);
      return { omissions };
    },
    async 'read-state'() {
      requireSave();
      return stores.read();
    },
    async 'restore-state'() {
      requireSave();
      await closeConnections();
      await stores.restore();
      restoreVariables!();
    },
    async 'reset-state'() {
      await closeConnections();
      stores.disconnect();
      stores = combineStores(groups, cluster, importModule);
      restoreVariables = undefined;
      resetVariables();
    },
  };
  return { adapter: modules.exports, hooks };
}
