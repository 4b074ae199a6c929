"""An example node for snapshot-bank. It implements specs/README.md and specs/snapshot-bank/README.md."""

import asyncio
import collections
import random
import sys

sys.path.append(f'{sys.path[0]}/../..')  # finds link.py in examples/ if there is no copy next to this file
import link


class Node(link.Node):
    def __init__(self):
        super().__init__()
        self.node_ids = []
        self.members = set()  # the nodes that have joined
        self.vclock = collections.Counter()
        self.consumed_ids = set()  # (node, msg_id) of every consumed message
        self.transfers = {}  # ((to, amount), response), by tx

        self.snapshots = {}  # by name
        self.complete = []  # names of the snapshots that are complete here, in order of completion

        self.create_requests = []  # `create` requests without a reply
        self.awaiting_hello = set()  # the nodes that have not acknowledged our Hello yet

        self.channels = None  # in manual mode: unconsumed messages, by sender
        self.drain_requests = []  # requests that wait for the channels to be empty
        self.is_draining = False

    def init(self, node_ids, config):
        self.node_ids = node_ids
        self.members = set(node_ids) - set(config['late'])
        self.version = 0
        self.balance = config['balances'][self.id]
        if config['manual']:
            self.channels = {node: collections.deque() for node in node_ids}
        if self.id in self.members:
            self.report('join', **self.account())

    def account(self):
        return {'account': self.id, 'version': self.version, 'balance': self.balance}

    def change(self, kind, tx, amount):
        previous = self.version
        self.version += 1
        self.balance += amount if kind == 'credit' else -amount
        self.report(kind, tx=tx, amount=amount, previous=previous, **self.account())
        return {'previous': previous, **self.account()}

    # Every local event and every message to another node advances the vector clock.
    def tick(self):
        self.vclock[self.id] += 1
        return dict(self.vclock)

    def report(self, kind, **fields):
        self.event(kind, **fields, vclock=self.tick())

    def send_to(self, nodes, **body):
        for node in nodes:
            self.send(node, **body, vclock=self.tick())

    # Messages are consumed on arrival, except that in manual mode transfers and markers wait for a client's request.
    def hear(self, src, body):
        if self.channels is None:
            self.consume(src, body)
            return
        delivery = self.seen
        self.seen = None  # deliveries are consumed out of order, so report each with `recv`
        if body['type'] not in ('Transfer', 'SnapshotToken'):
            self.event('recv', delivery=delivery)
            self.consume(src, body)
            return
        self.channels[src].append((delivery, body))
        if self.is_draining:
            self.receive_soon()

    def consume(self, src, body):
        if src in self.node_ids:
            self.on_message(src, body)
        elif response := self.handle_request(src, body):
            self.reply(src, body, **response)

    # Messages from other nodes.
    def on_message(self, src, body):
        for node, count in body.get('vclock', {}).items():
            self.vclock[node] = max(self.vclock[node], count)
        if (src, body['msg_id']) in self.consumed_ids:
            return
        self.consumed_ids.add((src, body['msg_id']))
        kind = body['type']
        if kind == 'Transfer':
            self.change('credit', body['tx'], body['amount'])
            for snapshot in self.snapshots.values():
                if src in snapshot['open']:
                    snapshot['channels'][src].append(body)
        elif kind == 'SnapshotToken':
            if body['snapshot'] not in self.snapshots:
                self.record(body['snapshot'])
            self.close(body['snapshot'], src)
        elif kind == 'Hello':
            self.members.add(src)
            self.send_to([src], type='Hello_ok', in_reply_to=body['msg_id'])
        elif kind == 'Hello_ok':
            self.awaiting_hello.discard(src)
            self.reply_to_creates()

    # The Chandy-Lamport snapshot: record the local state first, then the transfers in flight on each incoming channel.
    def record(self, name, is_initiator=False):
        self.report('record', snapshot=name, balance=self.balance)
        channels = {node: [] for node in sorted(self.members - {self.id})}
        self.snapshots[name] = {
            'balance': self.balance,
            'channels': channels,
            'open': set(channels),
            'is_initiator': is_initiator,
        }
        self.send_to(channels, type='SnapshotToken', snapshot=name)
        self.note_if_complete(name)

    def close(self, name, src):
        transfers = self.snapshots[name]['channels'][src]
        txs = [body['tx'] for body in transfers]
        self.report('channel', snapshot=name, **summarize_channel(src, transfers), transfers=txs)
        self.snapshots[name]['open'].remove(src)
        self.note_if_complete(name)

    def note_if_complete(self, name):
        if not self.snapshots[name]['open']:
            self.complete.append(name)

    # Requests from clients and the harness. Returns None if the reply will be sent later.
    def handle_request(self, src, body):
        kind = body['type']
        if kind == 'init':
            if not self.node_ids:  # init may be delivered more than once
                self.init(body['node_ids'], body['config'])
            return {'type': 'init_ok'}
        elif kind == 'balance':
            return {'type': 'balance_ok', 'result': 'read', **self.account()}
        elif kind == 'dump':
            return {'type': 'dump_ok', 'accounts': [] if 'after' in body else [self.account()], 'more': False}
        elif kind == 'outcome':
            return {'type': 'outcome_ok', 'tx': body['tx'], 'outcome': self.find_outcome(body['tx'])}
        elif kind == 'create':
            return self.create(src, body)
        elif self.id not in self.members:
            return error(11, 'this node has not joined yet')
        elif kind == 'send':
            return self.send_transfer(body.get('tx'), body.get('to'), body.get('amount'))
        elif kind == 'snapshot':
            return self.start_snapshot(body.get('snapshot'))
        elif kind == 'collect':
            return self.collect(body.get('snapshot'))
        elif kind == 'receive' and self.channels is not None:
            return self.receive(body.get('from')) or error(22, 'no message is waiting')
        elif kind in ('receiveAll', 'keep') and self.channels is not None:
            return self.receive_all(src, body)
        return error(10, f'unknown message type: {kind}')

    def find_outcome(self, tx):
        if tx not in self.transfers:
            return 'unknown'
        _transfer, response = self.transfers[tx]
        return 'applied' if response['result'] == 'applied' else 'never'

    def start_snapshot(self, name):
        if type(name) is not str or not name:
            return error(12, 'expected the name of a snapshot')
        if name not in self.snapshots:
            self.record(name, is_initiator=True)
        if not self.snapshots[name]['is_initiator']:
            return error(21, f'{name} was started by another node')
        return {'type': 'snapshot_ok', 'result': 'begun', 'snapshot': name}

    def send_transfer(self, tx, to, amount):
        if type(tx) is not str or not tx or type(amount) is not int or amount <= 0:
            return error(12, 'expected a tx and a positive amount')
        if to == self.id or to not in self.members:
            return error(1, f'{to} is not another node that has joined')
        transfer, response = self.transfers.get(tx, ((to, amount), None))
        if transfer != (to, amount):
            return error(12, f'{tx} is already used by another transfer')
        if response is None:
            response = {'type': 'send_ok', 'result': 'refused', 'tx': tx, **self.account()}
            if amount <= self.balance:
                debited = self.change('debit', tx, amount)
                response.update(result='applied', **debited)
                self.send_to([to], type='Transfer', amount=amount, tx=tx)
            self.transfers[tx] = transfer, response
        return response

    def collect(self, name):
        if not name and self.complete:
            name = self.complete[-1]
        if name not in self.complete:
            return error(11, 'the snapshot is not complete here')
        snapshot = self.snapshots[name]
        channels = [summarize_channel(src, transfers) for src, transfers in snapshot['channels'].items()]
        return {
            'type': 'collect_ok',
            'result': 'collected',
            'snapshot': name,
            'account': self.id,
            'balance': snapshot['balance'],
            'channels': channels,
        }

    # A node that joins late replies to `create` once every other node has acknowledged its Hello.
    def create(self, src, body):
        self.create_requests.append((src, body))
        if self.id not in self.members:
            self.members.add(self.id)
            self.report('join', **self.account())
            self.awaiting_hello = set(self.node_ids) - {self.id}
            self.send_to(sorted(self.awaiting_hello), type='Hello')
        self.reply_to_creates()

    def reply_to_creates(self):
        while self.create_requests and not self.awaiting_hello:
            src, body = self.create_requests.pop()
            self.reply(src, body, type='create_ok', result='created')

    # Manual mode: `receive` consumes one message, and `receiveAll` consumes all messages until a client sends `keep`.
    def receive(self, src=None):
        """Consumes the next message from `src`, or from a random node. Returns None if none is waiting."""
        while senders := self.list_senders(src):
            node = random.choice(senders)
            delivery, body = self.channels[node].popleft()
            is_repeated = (node, body['msg_id']) in self.consumed_ids
            self.event('recv', delivery=delivery)
            self.consume(node, body)
            self.reply_to_drains()
            if not is_repeated:
                content = {field: body[field] for field in ('amount', 'tx', 'snapshot') if field in body}
                return {
                    'type': 'receive_ok',
                    'result': 'received',
                    'message': body['type'],
                    'from': node,
                    **content,
                    **self.account(),
                }
        return None

    def list_senders(self, src):
        return [node for node, channel in self.channels.items() if channel and src in (None, node)]

    def receive_soon(self):
        asyncio.get_running_loop().call_later(random.random() / 500, self.receive)

    def receive_all(self, src, body):
        self.drain_requests.append((src, body))
        if body['type'] == 'receiveAll' and not self.is_draining:
            self.is_draining = True
            waiting_count = sum(len(channel) for channel in self.channels.values())
            for _ in range(waiting_count):
                self.receive_soon()
        self.reply_to_drains()

    def reply_to_drains(self):
        while self.drain_requests and not any(self.channels.values()):
            src, body = self.drain_requests.pop(0)
            self.is_draining = body['type'] == 'receiveAll'
            result = 'received' if self.is_draining else 'kept'
            self.reply(src, body, type=f'{body["type"]}_ok', result=result)


def summarize_channel(src, transfers):
    return {'from': src, 'amount': sum(body['amount'] for body in transfers)}


def error(code, text):
    return {'type': 'error', 'code': code, 'text': text}


if __name__ == '__main__':
    asyncio.run(link.main(Node()))
