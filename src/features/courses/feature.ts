import type { Feature } from '../../feature.js';
import { programTestbed } from './program/program-testbed.js';

export const coursesFeature: Feature = {
  name: 'courses',
  testbeds: [programTestbed],
};
