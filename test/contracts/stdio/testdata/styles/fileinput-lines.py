import fileinput

from kit import serve

serve(fileinput.input())
