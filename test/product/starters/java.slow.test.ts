import { testCompiledStarter } from '../../support/examples/compiled-starter.js';

testCompiledStarter({ language: 'java', buildTool: 'mvn', conformFlags: '--sim --first 1 --seeds 1' });
