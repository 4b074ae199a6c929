import { testStack } from './harness.js';
import { SPRING_BOOT } from './spring-boot.js';

testStack(SPRING_BOOT, 'in simulation');
