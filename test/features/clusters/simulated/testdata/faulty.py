"""A server with one mistake for each mode. n1 orders all writes, and streams them to the others."""
import json, os, socket, socketserver, sys, threading, time

name, host, port, primary, mode = sys.argv[1:]
events = open(os.environ['TOUCHSTONE_EVENTS'], 'a', buffering=1)
log, changed = [], threading.Condition()
balances = {'a1': 20, 'a2': 20}


def report(kind, **fields):
    events.write(json.dumps({'kind': kind, **fields}) + '\n')


def append(entry):
    log.append(entry)
    report('monotonic', key='commit', value=len(log), volatile=True, converges='converges' in mode)


def handle(request):
    kind = request['type']
    if mode == 'raises' and kind == 'append':
        raise KeyError(kind)
    if kind == 'work':
        report('locked', lock=name if mode == 'own locks' else 'shared')
        time.sleep(0.3)
        report('unlocked', lock=name if mode == 'own locks' else 'shared')
    elif kind == 'append' and name == 'n1':
        with changed:
            append(request)
            changed.notify_all()
    elif kind == 'journal':
        return {'entries': [name if mode == 'forks' else 'same']}
    elif kind == 'read':
        return {'balances': balances}
    elif kind in ('balance', 'get'):
        subject = request.get('account', request.get('key'))
        if mode == 'locks a2' and subject == 'a2':
            return {'error': 'failed', 'text': 'locked'}
        return {'balance': balances[subject]} if kind == 'balance' else {'value': None}
    elif kind == 'transfer':
        balances[request['from']] -= request['amount']
        balances[request['to']] += request['amount']
        return {'result': 'applied'}
    return {}


class Peer(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            while line == b'follow\n':
                self.sent = getattr(self, 'sent', 0) + 1
                with changed:
                    changed.wait_for(lambda: self.sent <= len(log))
                self.wfile.write(b'{}\n')
            self.wfile.write(json.dumps(handle(json.loads(line))).encode() + b'\n')


def follow():
    link = socket.create_connection((primary, int(port)))
    link.sendall(b'follow\n')
    for line in link.makefile():
        if 'stops' in mode and len(log) == 2:
            return
        time.sleep(0.5 if 'slow' in mode else 0)
        append(line)


if mode == 'loses a thread':
    threading.Thread(target=lambda: balances['a3']).start()
if mode == 'polls':
    import multiprocessing
    multiprocessing.set_start_method('fork')
    ready = multiprocessing.Event()
    multiprocessing.Process(target=lambda: (time.sleep(0.01), ready.set())).start()
    while not ready.is_set():
        pass
if name != 'n1':
    threading.Thread(target=follow).start()
socketserver.ThreadingTCPServer((host, int(port)), Peer).serve_forever(poll_interval=None)
