import io
import sys

from kit import serve

sys.stdin, sys.stdout = sys.stdin.detach(), io.TextIOWrapper(sys.stdout.detach())
serve(sys.stdin, sys.stdout)
