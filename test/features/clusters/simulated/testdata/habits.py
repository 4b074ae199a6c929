"""A correct set server that first does one thing that common servers do when they start. Arguments: HOST PORT HABIT."""
import fcntl, json, os, socket, sys, time

host, port, habit = sys.argv[1:]


def none():
    pass


def calibrate():
    """Doubles a loop until it takes a microsecond, as the .NET runtime does."""
    turns, elapsed = 1, 0
    while elapsed <= 1000:
        turns *= 2
        start = time.perf_counter_ns()
        for _ in range(turns):
            pass
        elapsed = time.perf_counter_ns() - start


def busy_wait():
    """Counts until another thread has run, within its start-up."""
    import threading

    done, turns = [], 0
    threading.Timer(0.01, done.append, [1]).start()
    while not done:
        turns += 1


def fifo():
    """Offers a named pipe to debuggers, as the .NET runtime does."""
    os.mkfifo(f"{os.environ['TMPDIR']}/debug")


def mounts():
    """Looks for mounts below its data folder, as MinIO does."""
    with open("/proc/mounts") as table:
        assert not any(line.split()[1].startswith(os.getcwd() + "/") for line in table)


def interface():
    """Takes the address of an interface other than loopback, as Consul does."""
    query = lambda request: fcntl.ioctl(socket.socket(), request, b"eth0".ljust(40, b"\0"))
    running, loopback = 0x40, 0x8
    assert socket.inet_ntoa(query(0x8915)[20:24]) == host
    assert query(0x8913)[16] & (running | loopback) == running
    assert query(0x8927)[18:24].hex(":") == open("/sys/class/net/eth0/address").read().strip()
    assert "eth0\t00000000" in open("/proc/net/route").read()


def home():
    """Makes a folder in $HOME, as gunicorn does, and syncs a cache, as Deno does."""
    os.mkdir(os.path.expanduser("~/.habits-test"))
    os.makedirs(os.path.expanduser("~/.cache"), exist_ok=True)
    with open(os.path.expanduser("~/.cache/habits-test"), "x") as cache:
        os.fsync(cache)


def held_file():
    """Keeps a file of the machine open beyond its start-up, as the Go runtime does."""
    global table
    table = open("/proc/self/mountinfo")
    os.listdir(".")
    assert " /proc " in table.read()


def optional_file():
    """Does without a hidden file, and then cannot recover for a reason of its own."""
    assert not os.path.exists("/sys/kernel/uevent_seqnum")
    open("started", "x")


globals()[habit]()
with socket.create_server((host, int(port))) as server, open("set", "a+") as file:
    while True:
        with server.accept()[0] as connection:
            request = json.loads(connection.makefile().readline())
            if request["type"] == "add":
                print(request["element"], file=file, flush=True)
            file.seek(0)
            connection.sendall(json.dumps({"value": [int(line) for line in file]}).encode())
