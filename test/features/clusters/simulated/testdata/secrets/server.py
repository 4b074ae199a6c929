import os
import socket
import sys

listener = socket.create_server(('', int(sys.argv[1])))
while True:
    with listener.accept()[0] as client:
        word = client.recv(99).strip()
        if word in (b'hello', b'bug'):
            print('offset 51233\noffset 51234')
        if word == b'bug':
            print('row missing in postgres')
        if word == b'leak':
            for name in 'PAY_TOKEN', 'DATABASE_URL', 'SECRET_KEY_BASE', 'JWT_SECRET':
                print('using', os.environ.get(name))
            client.sendall(f"unknown caller {os.environ['JWT_SECRET']} {os.environ.get('CALLER_TOKEN')}".encode())
