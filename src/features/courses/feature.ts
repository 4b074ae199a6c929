import type { Feature } from '../../feature.js';
import { programTestbed } from './program/program-testbed.js';
import { programSection } from './program/section.js';

export const coursesFeature: Feature = {
  name: 'courses',
  sections: [programSection],
  testbeds: [programTestbed],
};
