import type { Feature } from '../../feature.js';
import { compare } from './compare/checker.js';
import { initCompose } from './compose/init-flag.js';
import { trialsSection } from './definition/trials.js';

export const servicesFeature: Feature = {
  name: 'services',
  sections: [trialsSection],
  checkers: [compare],
  commandExtensions: [initCompose],
};
