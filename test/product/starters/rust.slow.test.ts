import { testCompiledStarter } from '../../support/examples/compiled-starter.js';

testCompiledStarter({ language: 'rust', buildTool: 'cargo', conformFlags: '--sim --first 3 --seeds 1' });
