import { stdin as input } from 'node:process';
import { serve } from '../kit.cjs';

serve(input);
