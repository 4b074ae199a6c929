import assert from 'node:assert';
import { uptime } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../kit.cjs';

const start = uptime();
await sleep(100);
assert(uptime() - start > 0.07);
serve();
