import { EXPRESS_BULLMQ } from './express-bullmq.js';
import { testStack } from './harness.js';

testStack(EXPRESS_BULLMQ, 'in real time');
