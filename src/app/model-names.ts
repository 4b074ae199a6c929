import { OBJECT_MODELS } from '../../checkers/more/linearizability/checker.js';
import type { CheckRequest } from '../history/header.js';

/** What a value of `--model` selects. */
export interface NamedModel {
  checker: string;
  options: CheckRequest['options'];
  /** The key in `JEPSEN_WORKLOADS` of the logs that the model is for. It decides if a log fits several workloads. */
  workload: string;
}

const linearizable = (model: string): NamedModel => ({
  checker: 'linearizability',
  options: { model },
  workload: model,
});
const isolated = (workload: string, level: string): NamedModel => ({
  checker: 'serializability',
  options: { level },
  workload,
});
const checkedBy = (checker: string, consistency?: string): NamedModel => ({
  checker,
  options: consistency === undefined ? {} : { consistency },
  workload: checker,
});

/** Every accepted model name: Touchstone's own, then those of other tools. */
export const MODEL_NAMES: Readonly<Record<string, NamedModel>> = {
  ...Object.fromEntries(Object.keys(OBJECT_MODELS).map((model) => [model, linearizable(model)])),
  // Knossos and Porcupine
  'cas-register': linearizable('register'),
  'fifo-queue': linearizable('queue'),
  kv: linearizable('map'),
  // elle-cli, whose default level is strict-serializable
  'list-append': isolated('list-append', 'strict-serializable'),
  'rw-register': isolated('rw-register', 'strict-serializable'),
  'long-fork': isolated('rw-register', 'snapshot-isolation'),
  set: checkedBy('set'),
  'set-full': checkedBy('set'),
  'set-full-linearizable': checkedBy('set', 'strong'),
  counter: checkedBy('counter'),
  // Maelstrom
  broadcast: checkedBy('set'),
  'g-set': checkedBy('set'),
  'g-counter': checkedBy('counter', 'eventual'),
  'pn-counter': checkedBy('counter', 'eventual'),
  'unique-ids': checkedBy('unique-ids'),
  echo: checkedBy('echo'),
  kafka: { ...checkedBy('message-log'), workload: 'kafka' },
  'lin-kv': linearizable('register'),
  'txn-list-append': isolated('list-append', 'strict-serializable'),
  'txn-rw-register': isolated('rw-register', 'strict-serializable'),
};

/** Models of other tools that Touchstone has no checker for. */
export const UNSUPPORTED_MODELS = ['comments', 'sequential', 'unordered-queue'];

/** Returns undefined for anything but a built-in name, such as the path of a user's model. */
export function findNamedModel(model: unknown): NamedModel | undefined {
  return typeof model === 'string' && Object.hasOwn(MODEL_NAMES, model) ? MODEL_NAMES[model] : undefined;
}
