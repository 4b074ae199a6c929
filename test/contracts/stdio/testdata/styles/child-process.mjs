// Refused: starts a child process
import { execSync } from 'node:child_process';
import { serve } from '../kit.cjs';

execSync('true');
serve();
