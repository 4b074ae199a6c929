import { useServices } from '../../../support/examples/compared-services.js';
import { testMessageFaults } from '../../../support/examples/message-faults.js';

testMessageFaults(useServices('simulated'));
