import { check } from '../../src/api/check.js';
import { importFile } from '../../src/api/histories.js';
import { callLogOf } from '../../src/history/call-log.js';
import { BENCH_MODELS, type BenchModelName } from './models.js';

// Checks one log against one model, and prints the same JSON as porcupine/main.go.
const [name, file] = process.argv.slice(2);
const history = importFile(file, { model: BENCH_MODELS[name as BenchModelName] });
callLogOf(history);
const before = process.cpuUsage();
const { verdict } = check(history, { model: BENCH_MODELS[name as BenchModelName] });
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ verdict, ms: (user + system) / 1000 }));
