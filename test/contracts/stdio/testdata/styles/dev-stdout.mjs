import fs from 'node:fs';
import { serve } from '../kit.cjs';

serve(process.stdin, (text) => fs.appendFileSync('/dev/stdout', text));
