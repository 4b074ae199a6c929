import { listSetUps, REFUSING_SET_UPS, testSetUps } from './set-ups.js';

testSetUps(listSetUps().filter((name) => !REFUSING_SET_UPS.includes(name)));
