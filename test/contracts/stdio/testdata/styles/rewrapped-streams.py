import codecs
import io
import sys

from kit import serve

serve(io.TextIOWrapper(sys.stdin.buffer, 'utf-8'), codecs.getwriter('utf-8')(sys.stdout.buffer))
