import { runNode } from './polite.js';

/** A node that subscribes but never replies to `init`. */
await runNode({ handlers: { init() {} } });
