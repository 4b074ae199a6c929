# Refused: opens stdout through a low-level interface
import io

from kit import serve

serve(out=io.TextIOWrapper(io.FileIO(1, 'w')))
