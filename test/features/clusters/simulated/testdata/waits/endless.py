import threading


def count(turns):
    while turns > 0:
        turns += 1


threading.Thread(target=count, args=[1]).start()
