import type { Feature } from '../../feature.js';
import { nativeLauncher, portableLauncher } from './launchers.js';
import { nativePerformer } from './native/confirm-run.js';
import { dropConnections, resetConnections, split } from './native/machine-fault.js';
import { stallsSection } from './stalls/section.js';

export const simulatorsFeature: Feature = {
  name: 'simulators',
  launchers: [portableLauncher, nativeLauncher],
  performers: [nativePerformer],
  sections: [stallsSection],
  faults: [resetConnections, dropConnections, split],
};
