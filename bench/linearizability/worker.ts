import '../../src/features/index.js';
import { setTimeout } from 'node:timers/promises';
import { importFile } from '../../src/api/histories.js';
import { adaptCustomModel } from '../../src/app/check-selection.js';
import { callLogOf } from '../../src/history/call-log.js';
import { BENCH_MODELS, type BenchModelName } from './models.js';

// Checks one log against one model, and prints the same JSON as porcupine/main.go. Needs --expose-gc.
const [name, file] = process.argv.slice(2);
const model = BENCH_MODELS[name as BenchModelName];
const history = importFile(file, { model });
callLogOf(history);
// Reading leaves garbage, and work for the compiler's threads. The checker itself has not run yet, so it starts cold.
gc!();
await setTimeout(200);
const before = process.cpuUsage();
const { violations, unjudged = [] } = adaptCustomModel(model, name).check(history, {});
const { user, system } = process.cpuUsage(before);
const verdict = violations.length > 0 ? 'fail' : unjudged.length > 0 ? 'unknown' : 'pass';
console.log(JSON.stringify({ verdict, ms: (user + system) / 1000 }));
