import pathlib

from kit import serve

serve(pathlib.Path('/dev/fd/0').open(), open('/dev/fd/1', 'a'))
