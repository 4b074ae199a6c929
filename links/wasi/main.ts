/**
 * The WASI link: `node main.mjs MODULE.wasm [ARGUMENT...]`. It runs a WASI preview 1 command module, once for each
 * incarnation that the simulator starts. The module waits by blocking inside one of its imports.
 */
import { openChannel } from '../node/channel.js';
import { runIncarnation } from './incarnation.js';
import { loadProgram } from './program.js';

const PROTOCOL_VERSION = 1;

/** V8 frees the memory of an ended instance late, so the process exits at this size, and the simulator starts another. */
const MAX_RESIDENT_BYTES = 512 * 2 ** 20;

const channel = openChannel(process.env.TOUCHSTONE_SIM_IN!, process.env.TOUCHSTONE_SIM_OUT!);
const program = loadProgram(process.argv[2]!, process.argv.slice(3), process.env);

if (typeof program === 'string') {
  channel.write('unsupported', program);
  channel.flush();
} else {
  do {
    // On a hang, the simulator sends the named signal, and --trace-sigint prints the module's stack.
    channel.write(`ready ${PROTOCOL_VERSION} SIGINT${program.sources === undefined ? '' : ' stalls'} space`, 'WASI');
    channel.flush();
    runIncarnation(program, channel);
  } while (process.memoryUsage.rss() < MAX_RESIDENT_BYTES);
}
