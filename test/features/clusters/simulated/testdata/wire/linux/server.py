"""Each request names a probe, and gets its result. Nobody reads from port 7001."""
import ctypes, errno, fcntl, os, socket, struct, sys, termios, time

idle = socket.create_server(('', 7001))
peer, held = (sys.argv[1], 7001), []


def tcp(*option):
    one = socket.socket()
    one.setsockopt(socket.IPPROTO_TCP, *option)
    one.settimeout(5)
    one.connect(peer)
    return one


def data(name): return os.open(name, os.O_RDWR | os.O_CREAT)
def zero_window(): tcp(socket.TCP_USER_TIMEOUT, 1000).sendall(bytes(9_000_000))
def syn_count(): tcp(socket.TCP_SYNCNT, 1)
def connect(): held.append(tcp(socket.TCP_NODELAY, 1))
def reserved(): os.write(data('reserved'), bytes(4096))
def unreserved(): os.pwrite(data('reserved'), bytes(4096), 65536)
def list_inodes(): return str([os.lstat(name).st_ino for name in ('.', 'reserved', 'folder', 'link')])
def same_inode(): return open('inode').read() == list_inodes()


def unacknowledged():
    held[0].send(bytes(100))
    time.sleep(0.5)
    return struct.unpack('i', fcntl.ioctl(held[0], termios.TIOCOUTQ, bytes(4)))[0]


def linger():
    one, start = held.pop(), time.monotonic()
    one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 2))
    one.send(bytes(100))
    one.close()
    return f'{time.monotonic() - start:.0f} s'


def create():
    os.close(data('other'))
    os.remove('other')
    keep_size = 1
    assert ctypes.CDLL(None).fallocate(data('reserved'), keep_size, ctypes.c_long(0), ctypes.c_long(65536)) == 0
    os.mkdir('other')
    os.rename('other', 'folder')
    os.symlink('folder', 'link')
    os.write(data('inode'), list_inodes().encode())


listener = socket.create_server(('', 7000))
while True:
    with listener.accept()[0] as client:
        try:
            result = globals().get(client.recv(99).decode().strip(), str)()
        except OSError as error:
            result = errno.errorcode.get(error.errno, 'still waiting')
        client.sendall(str('done' if result is None else result).encode())
