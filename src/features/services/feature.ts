import type { Feature } from '../../feature.js';
import { compare } from './compare/checker.js';

export const servicesFeature: Feature = {
  name: 'services',
  checkers: [compare],
};
