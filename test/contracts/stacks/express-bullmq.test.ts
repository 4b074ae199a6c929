import { testStack } from './harness.js';
import { EXPRESS_BULLMQ } from './express-bullmq.js';

testStack(EXPRESS_BULLMQ, 'in simulation');
