import os

from kit import answer

buffer, data = bytearray(50), b''
while count := os.readv(0, [buffer]):
    *lines, data = (data + buffer[:count]).split(b'\n')
    for line in lines:
        os.writev(1, [answer(line).encode(), b'\n'])
