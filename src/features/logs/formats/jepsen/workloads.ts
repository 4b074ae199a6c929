import type { History } from '../../../../history/history.js';
import type { JepsenOptions } from '../../../../history/logs/options.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { readJepsenBank } from './bank.js';
import { readJepsenCalls } from './calls.js';
import { readJepsenEcho } from './echo.js';
import { readJepsenKafka } from './kafka.js';
import { readJepsenMultiRegister } from './multi-register.js';
import { readJepsenObjects } from './objects.js';
import { readJepsenSetCounterOrIds } from './sets-counters-ids.js';
import { readJepsenTransactions } from './transactions.js';

/** Throws LogFormatError. */
type WorkloadImporter = (source: LogSource, isJson: boolean, options: JepsenOptions) => History;

/** The importer of each workload. `chooseWorkload` chooses one. */
export const JEPSEN_WORKLOADS: Readonly<Record<string, WorkloadImporter>> = {
  'list-append': (source, isJson, options) => readJepsenTransactions(source, isJson, 'append', options),
  'rw-register': (source, isJson, options) => readJepsenTransactions(source, isJson, 'register', options),
  bank: readJepsenBank,
  set: readJepsenSetCounterOrIds,
  counter: readJepsenSetCounterOrIds,
  'unique-ids': readJepsenSetCounterOrIds,
  echo: readJepsenEcho,
  kafka: readJepsenKafka,
  register: (source, isJson, options) => readJepsenObjects(source, isJson, 'register', options),
  map: (source, isJson, options) => readJepsenObjects(source, isJson, 'map', options),
  mutex: (source, isJson, options) => readJepsenObjects(source, isJson, 'mutex', options),
  queue: (source, isJson, options) => readJepsenObjects(source, isJson, 'queue', options),
  'multi-register': readJepsenMultiRegister,
  custom: readJepsenCalls,
};
