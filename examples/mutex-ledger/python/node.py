"""An example node for mutex-ledger. It implements specs/README.md and specs/mutex-ledger/README.md."""

import asyncio
import collections
import hashlib
import sys

sys.path.append(f'{sys.path[0]}/../..')  # finds link.py in examples/ if there is no copy next to this file
import link
from link import main  # re-exported for nodes that extend this one

HASHED_FIELDS = ('height', 'prev', 'from', 'to', 'amount', 'tx')


class Node(link.Node):
    def __init__(self):
        super().__init__()
        self.node_ids = []
        self.clock = 0
        self.last_msg_id = collections.Counter()  # by node

        self.height = 0
        self.head_hash = '0' * 64
        self.early_blocks = {}  # blocks that arrived before their predecessors, by height
        self.outcomes = {}  # by tx

        self.transfers = {}  # by tx
        self.backlog = collections.deque()  # the txs that wait for their turn
        self.current_tx = None  # the tx for which this node has requested the lock
        self.request_number = 0
        self.queue = {}  # the stamps of pending lock requests, by node
        self.awaited = set()  # (node, msg_id) of each unanswered REQUEST
        self.is_in_critical_section = False

    def init(self, node_ids, config):
        self.node_ids = node_ids
        self.config = config
        self.table = {name: {'version': 0, 'balance': balance} for name, balance in config['balances'].items()}

    def broadcast(self, **body):
        """Sends a message to every other node, and returns the (node, msg_id) pairs."""
        sent = set()
        for node in self.node_ids:
            if node != self.id:
                msg_id = self.send(node, clock=self.tick(), **body)
                sent.add((node, msg_id))
        return sent

    def tick(self, received=0):
        self.clock = max(self.clock, received) + 1
        return self.clock

    def hear(self, src, body):
        if body['type'] in ('REQUEST', 'REPLY', 'BLOCK', 'RELEASE'):
            self.on_message(src, body)
        elif response := self.handle_request(src, body):
            self.reply(src, body, **response)
        self.advance()

    def handle_request(self, src, body):
        """Returns the reply to a client or the harness, or None if it will be sent later."""
        kind = body['type']
        if kind == 'init':
            if not self.node_ids:  # init may be delivered more than once
                self.init(body['node_ids'], body['config'])
            return {'type': 'init_ok'}
        elif kind == 'balance':
            return {'type': 'balance_ok', 'result': 'read', 'account': self.id, **self.table[self.id]}
        elif kind == 'dump':
            names = sorted(name for name in self.table if name > body.get('after', ''))
            accounts = [{'account': name, **self.table[name]} for name in names]
            return {'type': 'dump_ok', 'accounts': accounts, 'more': False}
        elif kind == 'outcome':
            return {'type': 'outcome_ok', 'tx': body['tx'], 'outcome': self.outcomes.get(body['tx'], 'unknown')}
        elif kind == 'transfer':
            return self.on_transfer(src, body)
        return error(10, f'unknown message type: {kind}')

    def on_transfer(self, src, body):
        tx = body.get('tx')
        to = body.get('to')
        amount = body.get('amount')
        has_tx = type(tx) is str and tx != ''
        is_positive = type(amount) is int and amount > 0
        is_other_node = to != self.id and to in self.node_ids
        if not (has_tx and is_positive and is_other_node):
            return error(12, 'expected a tx, a positive amount, another node')
        if tx not in self.transfers:
            self.transfers[tx] = {'to': to, 'amount': amount, 'requests': [], 'response': None}
            self.backlog.append(tx)
        transfer = self.transfers[tx]
        if transfer['to'] != to or transfer['amount'] != amount:
            return error(12, f'{tx} is already used by another transfer')
        transfer['requests'].append((src, body))
        return transfer['response']

    def on_message(self, src, body):
        """Handles a message from another node."""
        self.tick(body.get('clock', body.get('stamp', 0)))
        if body['msg_id'] <= self.last_msg_id[src]:
            return  # a duplicate
        self.last_msg_id[src] = body['msg_id']
        kind = body['type']
        if kind == 'REQUEST':
            self.queue[src] = body['stamp']
            self.reply(src, body, type='REPLY', clock=self.tick())
        elif kind == 'REPLY':
            self.awaited.discard((src, body['in_reply_to']))
        elif kind == 'RELEASE':
            self.queue.pop(src, None)
        elif kind == 'BLOCK':
            self.on_block({field: body[field] for field in (*HASHED_FIELDS, 'hash')})

    def on_block(self, received):
        # A block for a height that is taken is examined at once, and rejected.
        self.early_blocks[max(received['height'], self.height + 1)] = received
        while block := self.early_blocks.pop(self.height + 1, None):
            extends_head = block['height'] == self.height + 1 and block['prev'] == self.head_hash
            if extends_head and block['hash'] == self.hash(block):
                self.append(block)
            else:
                self.event('reject', **block)

    # Lamport's mutual exclusion: request the lock, and enter the critical section as soon as that is allowed.
    def advance(self):
        if self.current_tx is None and self.backlog:
            self.current_tx = self.backlog.popleft()
            self.request_number += 1
            stamp = self.tick()
            self.queue[self.id] = stamp
            self.event('request', request=self.request_number, clock=stamp, tx=self.current_tx)
            self.awaited = self.broadcast(type='REQUEST', request=self.request_number, stamp=stamp)
        is_waiting = self.current_tx is not None and not self.is_in_critical_section
        if is_waiting and not self.awaited and self.is_first_in_queue():
            self.is_in_critical_section = True
            self.event('enter', request=self.request_number, clock=self.tick())
            asyncio.get_running_loop().call_later(self.config['holdMs'] / 1000, self.decide_and_leave)

    def is_first_in_queue(self):
        first = min(self.queue, key=lambda node: (self.queue[node], node))
        return first == self.id

    def decide_and_leave(self):
        transfer = self.transfers[self.current_tx]
        transfer['response'] = self.decide(self.current_tx, transfer['to'], transfer['amount'])
        self.event('leave', request=self.request_number, clock=self.tick())
        del self.queue[self.id]
        self.broadcast(type='RELEASE', request=self.request_number)
        for src, body in transfer['requests']:
            self.reply(src, body, **transfer['response'])
        self.current_tx = None
        self.is_in_critical_section = False
        self.advance()

    def decide(self, tx, to, amount):
        """Applies or refuses a transfer. It runs in the critical section, where the local table is up to date."""
        if tx in self.outcomes:
            return error(30, f'another account has already used tx {tx}')
        response = {'type': 'transfer_ok', 'tx': tx, 'account': self.id}
        own = self.table[self.id]
        if own['balance'] < amount:
            self.event('refuse', request=self.request_number, tx=tx, account=self.id, **own)
            self.outcomes[tx] = 'never'
            return {**response, 'result': 'refused', **own}
        block = {
            'height': self.height + 1,
            'prev': self.head_hash,
            'from': self.id,
            'to': to,
            'amount': amount,
            'tx': tx,
        }
        block['hash'] = self.hash(block)
        legs = self.append(block)
        self.broadcast(type='BLOCK', **block)
        return {**response, 'result': 'applied', 'legs': legs}

    def append(self, block):
        """Returns the sender's leg, and then the recipient's."""
        self.event('block', **block)
        funds = self.table[block['from']]['balance']
        self.event('assert', name='no overdraft', ok=funds >= block['amount'], funds=funds)  # Touchstone checks it
        self.outcomes[block['tx']] = 'applied'
        self.height = block['height']
        self.head_hash = block['hash']
        debit = self.change_balance(block['from'], -block['amount'])
        credit = self.change_balance(block['to'], block['amount'])
        return [debit, credit]

    def change_balance(self, name, change):
        before = self.table[name]
        self.table[name] = {'version': before['version'] + 1, 'balance': before['balance'] + change}
        return {'account': name, 'previous': before['version'], **self.table[name]}

    def hash(self, block):
        if self.config['hashProfile'] == 'concatenation':
            text = '{from}{to}{amount}{prev}'.format(**block)
        else:
            text = ''.join(format_netstring(str(block[field])) for field in HASHED_FIELDS)
        return hashlib.sha256(text.encode()).hexdigest()


def format_netstring(text):
    return f'{len(text.encode())}:{text},'


def error(code, text):
    return {'type': 'error', 'code': code, 'text': text}


if __name__ == '__main__':
    asyncio.run(main(Node()))
