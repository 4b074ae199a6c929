import { testCompiledStarter } from '../../support/examples/compiled-starter.js';

testCompiledStarter({
  language: 'rust',
  buildTool: 'cargo',
  realTimeScope: '--first 3',
  simulatedScope: '--first 10',
  file: 'src/main.rs',
  clockBug: { text: 'self.clock.max(sender_clock) + 1', replacement: 'self.clock + 1' },
  failingTimer: { text: 'Self::decide_and_leave', replacement: '|_, _| panic!("planted failure")' },
});
