import { testCompiledStarter } from '../../support/examples/compiled-starter.js';

testCompiledStarter({
  language: 'java',
  buildTool: 'mvn',
  realTimeScope: '--first 1',
  simulatedScope: '--first 2',
  file: 'src/main/java/node/Node.java',
  clockBug: { text: 'Math.max(clock, readClock(message)) + 1', replacement: 'clock + 1' },
  failingTimer: { text: 'this::decideAndLeave', replacement: '() -> { throw new Error("planted failure"); }' },
});
