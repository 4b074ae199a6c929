import type { Feature } from '../../feature.js';

export const coursesFeature: Feature = {
  name: 'courses',
};
