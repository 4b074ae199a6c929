import os
import sys

from kit import answer

sys.stdout = os.fdopen(sys.stdout.fileno(), 'w', 1)
for line in iter(sys.stdin.readline, ''):
    print(answer(line))
