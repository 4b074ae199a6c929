import assert from 'node:assert';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../kit.cjs';

performance.mark('start');
await sleep(100);
assert(performance.measure('boot', 'start').duration > 90);
assert.equal(performance.getEntriesByName('start').length, 1);
serve();
