import { brokerRestart } from './broker.js';
import { crash } from './crash.js';
import { delay } from './delay.js';
import { bitFlip, diskFull, failedSync, slowSync, tornWrite } from './disk-fault.js';
import { duplicate } from './duplicate.js';
import type { Fault } from './fault.js';
import { hold } from './hold.js';
import { loss } from './loss.js';
import { partition } from './partition.js';
import { pause } from './pause.js';
import { powerLoss } from './power-loss.js';
import { createRandomFault } from './random.js';
import { reorder } from './reorder.js';
import { skew } from './skew.js';

const faults: Record<string, Fault> = {
  broker: brokerRestart,
  crash,
  delay,
  duplicate,
  hold,
  loss,
  partition,
  pause,
  'power-loss': powerLoss,
  reorder,
  skew,
  'bit-flip': bitFlip,
  'disk-full': diskFull,
  'failed-sync': failedSync,
  'slow-sync': slowSync,
  'torn-write': tornWrite,
};
faults.random = createRandomFault(faults);

/** All faults, by the name used in scenarios. */
export const FAULTS: Readonly<Record<string, Fault>> = faults;
