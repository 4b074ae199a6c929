import sys

from kit import answer

for line in sys.stdin:
    print(answer(line), flush=True)
