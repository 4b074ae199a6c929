// Refused: wraps a file descriptor in a socket
import net from 'node:net';
import { serve } from '../kit.cjs';

serve(new net.Socket({ fd: 0, writable: false }));
