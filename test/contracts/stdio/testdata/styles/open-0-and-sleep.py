import sys
import time

from kit import answer

for line in open(0):
    time.sleep(0.002)
    sys.stdout.write(answer(line) + '\n')
    sys.stdout.flush()
