import { growOnlyCounterSystem, upDownCounterSystem } from './counters.js';
import { echoSystem } from './echo.js';
import { kafkaSystem } from './kafka.js';
import { linKvSystem } from './lin-kv.js';
import { broadcastSystem, growOnlySetSystem } from './sets.js';
import { listAppendSystem, readWriteRegisterSystem } from './transactions.js';
import { uniqueIdsSystem } from './unique-ids.js';

/** Maelstrom's workloads, by its names for them. */
export const MAELSTROM_SYSTEMS = {
  echo: echoSystem,
  'unique-ids': uniqueIdsSystem,
  broadcast: broadcastSystem,
  'g-set': growOnlySetSystem,
  'g-counter': growOnlyCounterSystem,
  'pn-counter': upDownCounterSystem,
  'lin-kv': linKvSystem,
  kafka: kafkaSystem,
  'txn-list-append': listAppendSystem,
  'txn-rw-register': readWriteRegisterSystem,
};
