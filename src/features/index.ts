import { install } from '../feature.js';
import { benchFeature } from './bench/feature.js';
import { clustersFeature } from './clusters/feature.js';
import { coursesFeature } from './courses/feature.js';
import { logsFeature } from './logs/feature.js';
import { maelstromFeature } from './maelstrom/feature.js';
import { searchFeature } from './search/feature.js';
import { selftestFeature } from './selftest/feature.js';
import { servicesFeature } from './services/feature.js';
import { shellFeature } from './shell/feature.js';
import { simulatorsFeature } from './simulators/feature.js';
import { workersFeature } from './workers/feature.js';

// The bundle loads this file before each entry point (tools/build/product.ts). Tests and scripts import it themselves.
install([
  simulatorsFeature,
  maelstromFeature,
  logsFeature,
  clustersFeature,
  coursesFeature,
  searchFeature,
  servicesFeature,
  shellFeature,
  benchFeature,
  workersFeature,
  selftestFeature,
]);
