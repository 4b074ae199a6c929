# Refused: opens stdin through a low-level interface
import io

from kit import serve

serve(io.BufferedReader(io.FileIO(0)))
