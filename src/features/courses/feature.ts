import type { Feature } from '../../feature.js';
import { COURSE_FLAGS } from './command/flags.js';
import { finalStateExplainer, outputExplainer } from './explainers.js';
import { wholeProgramBuilder } from './inputs/program-options.js';
import { programTestbed } from './program/program-testbed.js';
import { programSection } from './program/section.js';

export const coursesFeature: Feature = {
  name: 'courses',
  explainers: [finalStateExplainer, outputExplainer],
  sections: [programSection],
  testbeds: [programTestbed],
  scenarioBuilders: [wholeProgramBuilder],
  commandExtensions: COURSE_FLAGS,
};
