# input() flushes stdout.
from kit import answer

while True:
    print(answer(input()))
