import fs from 'node:fs';
import { serve } from '../kit.cjs';

fs.createWriteStream('/dev/stderr').write('not a message\n');
serve();
