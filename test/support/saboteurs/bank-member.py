"""A member of a course bank with its own protocol: bank-member.py BANK BEHAVIOR NAME PORT INITIAL HOST..."""
import hashlib, json, os, queue, socket, sys, threading, time

bank, behavior, hosts = sys.argv[1], sys.argv[2], ' '.join(sys.argv[6:]).replace(',', ' ').split()
me, port, initial = int(sys.argv[3][1:]), int(sys.argv[4]), int(sys.argv[5])
peers = [n + 1 for n in range(len(hosts)) if n + 1 != me]
events = open(os.environ['TOUCHSTONE_EVENTS'], 'a', buffering=1)
state = threading.Condition()
outboxes = {peer: queue.SimpleQueue() for peer in peers}
clock, vclock, balances = 0, [0] * len(hosts), {}


def report(kind, **fields):
    line = json.dumps({'kind': kind, **fields}) + '\n'
    if behavior == 'is slow to store blocks' and me == 3 and kind == 'block':
        threading.Timer(5, events.write, [line]).start()
    elif behavior != 'reports nothing':
        events.write(line)


def tick():
    global clock
    clock += 1
    vclock[me - 1] += 1
    return {'vclock': list(vclock)} if bank == 'snapshot' else {'clock': clock}


def send(to, type, **fields):
    message = {'type': type, **fields, **tick(), 'id': f'{me}-{clock}'}
    if bank != 'sharded':
        report('send', to=to, **message)
    outboxes[to].put({**message, 'sender': me})


def receive(message):
    global clock
    clock = max(clock, message.get('clock', 0))
    vclock[:] = map(max, vclock, message.get('vclock', vclock))
    if bank != 'sharded':
        report('recv', id=message['id'], **tick())
    getattr(node, 'on_' + message['type'])(message)


def balance_of(account):
    return balances.get(account, initial)


def change(account, amount):
    balances[account] = balance_of(account) + amount


class Ledger:
    """Ricart and Agrawala's lock, and a block for each transfer."""
    wanted, is_busy, grants, acks, deferred, tip, height = None, False, 0, 0, [], 'genesis', 0

    def transfer(self, request):
        state.wait_for(lambda: not self.is_busy)
        self.is_busy, self.wanted, self.grants, self.acks = True, (clock + 1, me), 0, 0
        report('request')
        for peer in peers:
            send(peer, 'want', stamp=self.wanted)
        state.wait_for(lambda: self.grants == len(peers))
        report('enter')
        is_covered = balance_of(request['from']) >= request['amount']
        if is_covered:
            block = {name: request[name] for name in ('tx', 'from', 'to', 'amount')}
            self.on_block(block)
            for peer in peers:
                send(peer, 'append', block=block)
            state.wait_for(lambda: self.acks == len(peers))
        report('leave')
        self.is_busy, self.wanted = False, None
        while self.deferred:
            send(self.deferred.pop(), 'grant')
        return {'result': 'applied' if is_covered else 'refused'}

    def balance(self, request):
        return {'balance': balance_of(request['account'])}

    def read(self, _):
        return {'balances': {f'n{n + 1}': balance_of(f'n{n + 1}') for n in range(len(hosts))}}

    def on_want(self, message):
        if self.wanted and self.wanted < tuple(message['stamp']) and behavior != 'ignores the lock':
            self.deferred.append(message['sender'])
        else:
            send(message['sender'], 'grant')

    def on_grant(self, _):
        self.grants += 1

    def on_ack(self, _):
        self.acks += 1

    def on_append(self, message):
        if not (behavior == 'stops following' and me == 3 and self.height >= 2):
            self.on_block(message['block'])
        send(message['sender'], 'ack')

    def on_block(self, block):
        change(block['from'], -block['amount'])
        change(block['to'], block['amount'])
        nonce = me if behavior == 'diverges' and self.height == 2 else 0
        prev, self.tip = self.tip, hashlib.sha1(f"{self.tip} {block['tx']} {nonce}".encode()).hexdigest()
        self.height += 1
        report('block', prev=prev, hash=self.tip, **block)
        report('monotonic', key='height', value=self.height, converges=True)


class Snapshot:
    """Chandy and Lamport's snapshots, under names of its own."""
    channels = {}

    def send(self, request):
        if balance_of(me) < request['amount']:
            return {'result': 'refused'}
        change(me, -request['amount'])
        send(int(request['to'][1:]), 'transfer', amount=request['amount'])
        return {'result': 'applied'}

    def balance(self, _):
        return {'balance': balance_of(me)}

    def snapshot(self, _):
        self.record(1000 * clock + me)
        return {}

    def record(self, name):
        report('record', snapshot=name, balance=balance_of(me))
        self.channels[name] = dict.fromkeys(peers, 0)
        for peer in peers:
            send(peer, 'marker', snapshot=name)

    def on_transfer(self, message):
        change(me, message['amount'])
        for channels in self.channels.values():
            if message['sender'] in channels and behavior != 'forgets the channels':
                channels[message['sender']] += message['amount']

    def on_marker(self, message):
        name, sender = message['snapshot'], message['sender']
        if name not in self.channels:
            self.record(name)
        report('channel', snapshot=name, amount=self.channels[name].pop(sender), **{'from': sender})


class Branch:
    """Propagates writes in the background. A session is the list of the writes that its client has made."""
    applied = set()

    def query(self, request):
        if behavior != 'ignores the session':
            state.wait_for(lambda: self.applied.issuperset(request.get('session', [])))
        return {'balance': balance_of(0)}

    def deposit(self, request, sign=1):
        if self.query(request)['balance'] < request['amount'] and sign < 0:
            return {'result': 'refused'}
        write = {'tx': request['tx'], 'change': sign * request['amount']}
        self.on_write(write)
        for peer in peers:
            send(peer, 'write', **write)
        return {'result': 'applied', 'session': request.get('session', []) + [request['tx']]}

    def withdraw(self, request):
        return self.deposit(request, -1)

    def on_write(self, write):
        self.applied.add(write['tx'])
        change(0, write['change'])
        report('apply', tx=write['tx'], change=write['change'])


class Sharded:
    """Two shards of two members. n1 orders all transfers, and each member keeps the accounts of its shard."""
    results, book = {}, {}

    def transfer(self, request):
        if me == 1:
            self.on_order({'order': request})
        else:
            send(1, 'order', order=request)
        state.wait_for(lambda: request['tx'] in self.results)
        return {'result': self.results[request['tx']]}

    def balance(self, request):
        return {'balance': balance_of(request['account'])}

    def on_order(self, message):
        order = message['order']
        is_covered = self.book.get(order['from'], initial) >= order['amount']
        for account, sign in ((order['from'], -1), (order['to'], 1)) if is_covered else ():
            self.book[account] = self.book.get(account, initial) + sign * order['amount']
        decision = {'order': order, 'result': 'applied' if is_covered else 'refused'}
        self.on_decide(decision)
        for peer in peers:
            send(peer, 'decide', **decision)

    def on_decide(self, message):
        order = message['order']
        self.results[order['tx']] = message['result']
        legs = [(account, sign) for account, sign in ((order['from'], -1), (order['to'], 1)) if (int(account) > 3) == (me > 2)]
        if behavior == 'loses credits from other shards' and legs == [(order['to'], 1)]:
            return
        repeats = 2 if behavior == 'applies a transfer twice' and me == 4 and len(self.results) > 3 else 1
        for account, sign in legs * repeats if message['result'] == 'applied' else ():
            change(account, sign * order['amount'])
            report('post', tx=order['tx'], account=int(account), change=sign * order['amount'])


def serve(connection):
    try:
        for line in connection.makefile():
            message = json.loads(line)
            with state:
                reply = receive(message) if 'sender' in message else getattr(node, message['type'])(message)
                state.notify_all()
            if reply is not None:
                connection.sendall(json.dumps(reply).encode() + b'\n')
    except OSError:
        pass


def forward(peer):
    message, link = outboxes[peer].get(), socket.create_connection((hosts[peer - 1], port))
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    while True:
        time.sleep(0.01)
        link.sendall(json.dumps(message).encode() + b'\n')
        message = outboxes[peer].get()


node = {'ledger': Ledger, 'snapshot': Snapshot, 'branch': Branch, 'sharded': Sharded}[bank]()
listener = socket.create_server((hosts[me - 1], port))
for peer in peers:
    threading.Thread(target=forward, args=[peer]).start()
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()
