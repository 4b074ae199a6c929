import type { Feature } from '../../feature.js';
import { dropConnections, resetConnections, split } from './native/machine-fault.js';

export const simulatorsFeature: Feature = {
  name: 'simulators',
  faults: [resetConnections, dropConnections, split],
};
