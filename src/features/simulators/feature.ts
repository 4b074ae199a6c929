import type { Feature } from '../../feature.js';
import { nativeLauncher, portableLauncher } from './launchers.js';
import { dropConnections, resetConnections, split } from './native/machine-fault.js';
import { programsPerformer } from './performer.js';
import { stallsSection } from './stalls/section.js';

export const simulatorsFeature: Feature = {
  name: 'simulators',
  launchers: [portableLauncher, nativeLauncher],
  performers: [programsPerformer],
  sections: [stallsSection],
  faults: [resetConnections, dropConnections, split],
};
