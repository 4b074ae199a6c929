// Makes stdout blocking, as the set-blocking package does.
import { serve } from '../kit.cjs';

process.stdout._handle.setBlocking(true);
serve();
