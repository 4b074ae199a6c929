"""A durable set behind JSON lines: server.py HOST PORT [CODE]. CODE runs at each start, and may replace `sync` and `fd`."""
import ctypes, json, os, socket, socketserver, sys, threading

libc = ctypes.CDLL(None)
sync = os.fsync
is_restart = os.path.exists('set')
fd = os.open('set', os.O_RDWR | os.O_CREAT | os.O_APPEND)


def report(variable='TOUCHSTONE_EVENTS', **event):
    with open(os.environ[variable], 'a') as file:
        print(json.dumps(event), file=file)


exec(''.join(sys.argv[3:]))
elements = [json.loads(line) for line in os.read(fd, 1 << 20).splitlines()]


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        request = json.loads(self.rfile.readline() or '{}')
        if 'element' in request:
            os.write(fd, b'%d\n' % request['element'])
            sync(fd)
            elements.append(request['element'])
        self.wfile.write(json.dumps({} if 'element' in request else {'value': elements}).encode())


socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
