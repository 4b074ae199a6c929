"""A branch that replies once the others have its change. Usage: branch.py NUMBER"""
import socket, sys, threading, time

me, changes = int(sys.argv[1]), [1000]


def listen(server):
    while True:
        with server.accept()[0] as peer:
            changes.append(int(peer.recv(99)))


def propagate(change):
    time.sleep(2)
    for other in {1, 2, 3} - {me}:
        with socket.create_connection(("127.0.0.1", 7000 + other)) as peer:
            peer.send(b"%d" % change)
            peer.recv(1)


threading.Thread(target=listen, args=[socket.create_server(("127.0.0.1", 7000 + me))]).start()
while True:
    change = int(input("> "))
    is_covered = sum(changes) + change >= 0
    if change and is_covered:
        changes.append(change)
        sender = threading.Thread(target=propagate, args=[change])
        sender.start()
        sender.join()
    print("applied" if is_covered else "refused", sum(changes))
