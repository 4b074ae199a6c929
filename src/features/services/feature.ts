import type { Feature } from '../../feature.js';
import { compare } from './compare/checker.js';
import { initCompose } from './compose/init-flag.js';
import { compareSystemSection } from './definition/compare.js';
import { trialsSection } from './definition/trials.js';
import { trialsDriver } from './perform/rounds/trials-driver.js';
import { trialsPerformer } from './perform/sessions/performer.js';
import { trialsExplainer } from './report/explainer.js';

export const servicesFeature: Feature = {
  name: 'services',
  explainers: [trialsExplainer],
  systemSections: [compareSystemSection],
  sections: [trialsSection],
  sectionDrivers: [trialsDriver],
  checkers: [compare],
  performers: [trialsPerformer],
  commandExtensions: [initCompose],
};
