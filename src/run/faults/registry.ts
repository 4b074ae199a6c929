import { loseReply, loseRequest } from '../../features/clusters/faults/lose-reply.js';
import {
  gracefulRestart,
  groupFailover,
  operatorAction,
  replace,
  upgrade,
  wipe,
} from '../../features/clusters/faults/operator.js';
import { outsideCommand, proxyCut, proxyStall } from '../../features/clusters/faults/outside.js';
import { createNemesisFault } from '../../features/maelstrom/nemesis.js';
import { dropConnections, resetConnections, split } from '../../features/simulators/native/machine-fault.js';
import type { FaultKind, FaultKindOn } from '../../history/fault-kinds.js';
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

const BASIC_FAULTS = {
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
  'reset-connections': resetConnections,
  'drop-connections': dropConnections,
  split,
  skew,
  'bit-flip': bitFlip,
  'disk-full': diskFull,
  'failed-sync': failedSync,
  'slow-sync': slowSync,
  'torn-write': tornWrite,
  command: outsideCommand,
  cut: proxyCut,
  stall: proxyStall,
  'lose-reply': loseReply,
  'lose-request': loseRequest,
  action: operatorAction,
  replace,
  wipe,
  upgrade,
  restart: gracefulRestart,
  failover: groupFailover,
} satisfies Record<Exclude<FaultKind, FaultKindOn<'generator'>>, Fault>;

/** All faults, by the name used in scenarios. */
export const FAULTS: Readonly<Record<string, Fault>> = {
  ...BASIC_FAULTS,
  random: createRandomFault(BASIC_FAULTS),
  nemesis: createNemesisFault(BASIC_FAULTS),
};
