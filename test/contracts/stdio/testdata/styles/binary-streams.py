import sys

from kit import answer

for line in sys.stdin.buffer:
    sys.stdout.buffer.write(answer(line).encode() + b'\n')
    sys.stdout.buffer.flush()
