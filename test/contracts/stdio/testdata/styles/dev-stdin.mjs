import fs from 'node:fs';
import { serve } from '../kit.cjs';

serve(fs.createReadStream('/dev/stdin'));
