import { REFUSING_SET_UPS, testSetUps } from './set-ups.js';

testSetUps(REFUSING_SET_UPS);
