"""An example node for mutex-ledger. It implements specs/README.md and specs/mutex-ledger/README.md."""
import asyncio, collections, hashlib, sys
sys.path.append(f'{sys.path[0]}/../..')  # finds link.py in examples/ if there is no copy next to this file
import link
from link import main  # re-exported for nodes that extend this one

HASHED_FIELDS = ('height', 'prev', 'from', 'to', 'amount', 'tx')

class Node(link.Node):
    def __init__(self):
        super().__init__()
        self.names, self.clock, self.request = [], 0, 0
        self.last_msg_id, self.outcomes = collections.Counter(), {}  # by node; by tx
        self.head, self.height, self.early = '0' * 64, 0, {}  # early: blocks that arrived out of order, by height
        self.queue, self.awaited = {}, set()  # request timestamps by node; (node, msg_id) of unanswered REQUESTs
        self.transfers, self.backlog, self.current, self.inside = {}, collections.deque(), None, False

    def broadcast(self, **body):
        return {(node, self.send(node, clock=self.tick(), **body)) for node in self.names if node != self.id}
    def tick(self, received=0):
        self.clock = max(self.clock, received) + 1
        return self.clock

    def hear(self, src, body):
        if body['type'] in ('REQUEST', 'REPLY', 'BLOCK', 'RELEASE'):
            self.on_message(src, body)
        elif response := self.handle_request(src, body):
            self.reply(src, body, **response)
        self.advance()

    def handle_request(self, src, body):  # from a client or the harness; returns None if it will reply later
        match body['type']:
            case 'init':
                if not self.names:  # init may be delivered more than once
                    self.names, self.config = body['node_ids'], body['config']
                    self.table = {name: {'version': 0, 'balance': b} for name, b in self.config['balances'].items()}
                return {'type': 'init_ok'}
            case 'balance':
                return {'type': 'balance_ok', 'result': 'read', 'account': self.id, **self.table[self.id]}
            case 'dump':
                names = sorted(name for name in self.table if name > body.get('after', ''))
                return {'type': 'dump_ok', 'accounts': [{'account': n, **self.table[n]} for n in names], 'more': False}
            case 'outcome':
                return {'type': 'outcome_ok', 'tx': body['tx'], 'outcome': self.outcomes.get(body['tx'], 'unknown')}
            case 'transfer':
                tx, to, amount = body.get('tx'), body.get('to'), body.get('amount')
                is_positive = type(amount) is int and amount > 0
                if type(tx) is not str or not tx or not is_positive or to == self.id or to not in self.names:
                    return {'type': 'error', 'code': 12, 'text': 'expected a tx, a positive amount, another node'}
                transfer = self.transfers.setdefault(tx, {'to': to, 'amount': amount, 'requests': [], 'response': None})
                if (transfer['to'], transfer['amount']) != (to, amount):
                    return {'type': 'error', 'code': 12, 'text': f'{tx} is already used by another transfer'}
                if not transfer['requests']:
                    self.backlog.append(tx)
                transfer['requests'].append((src, body))
                return transfer['response']
        return {'type': 'error', 'code': 10, 'text': f"unknown message type: {body['type']}"}

    def on_message(self, src, body):  # from another node
        self.tick(body.get('clock', body.get('stamp', 0)))
        if body['msg_id'] <= self.last_msg_id[src]:
            return
        self.last_msg_id[src] = body['msg_id']
        match body['type']:
            case 'REQUEST':
                self.queue[src] = body['stamp']
                self.reply(src, body, type='REPLY', clock=self.tick())
            case 'REPLY':
                self.awaited.discard((src, body['in_reply_to']))
            case 'RELEASE':
                self.queue.pop(src, None)
            case 'BLOCK':
                self.early[max(body['height'], self.height + 1)] = {field: body[field] for field in (*HASHED_FIELDS, 'hash')}
                while block := self.early.pop(self.height + 1, None):
                    is_valid = block == {**block, 'height': self.height + 1, 'prev': self.head, 'hash': self.hash(block)}
                    self.append(block) if is_valid else self.event('reject', **block)

    # Lamport's mutual exclusion: request the lock, and enter the critical section as soon as that is allowed.
    def advance(self):
        if self.current is None and self.backlog:
            self.current, self.request = self.backlog.popleft(), self.request + 1
            stamp = self.queue[self.id] = self.tick()
            self.event('request', request=self.request, clock=stamp, tx=self.current)
            self.awaited = self.broadcast(type='REQUEST', request=self.request, stamp=stamp)
        if self.current is not None and not self.inside and not self.awaited and self.is_first_in_queue():
            self.inside = True
            self.event('enter', request=self.request, clock=self.tick())
            asyncio.get_running_loop().call_later(self.config['holdMs'] / 1000, self.decide_and_leave)
    def is_first_in_queue(self):
        return min(self.queue, key=lambda node: (self.queue[node], node)) == self.id

    def decide_and_leave(self):
        tx, transfer, own = self.current, self.transfers[self.current], self.table[self.id]
        response = {'type': 'transfer_ok', 'tx': tx, 'account': self.id}
        if tx in self.outcomes:
            response = {'type': 'error', 'code': 30, 'text': f'another account has already used tx {tx}'}
        elif own['balance'] < transfer['amount']:
            self.event('refuse', request=self.request, tx=tx, account=self.id, **own)
            response.update(result='refused', **own)
            self.outcomes[tx] = 'never'
        else:
            block = dict(zip(HASHED_FIELDS, (self.height + 1, self.head, self.id, transfer['to'], transfer['amount'], tx)))
            block['hash'] = self.hash(block)
            response.update(result='applied', legs=self.append(block))
            self.broadcast(type='BLOCK', **block)
        self.event('leave', request=self.request, clock=self.tick())
        del self.queue[self.id]
        self.broadcast(type='RELEASE', request=self.request)
        for src, body in transfer['requests']:
            self.reply(src, body, **response)
        transfer['response'], self.current, self.inside = response, None, False
        self.advance()

    def append(self, block):
        self.event('block', **block)
        funds = self.table[block['from']]['balance']
        self.event('assert', name='no overdraft', ok=funds >= block['amount'], funds=funds)  # Touchstone checks it
        self.outcomes[block['tx']], self.height, self.head, legs = 'applied', block['height'], block['hash'], []
        for name, change in ((block['from'], -block['amount']), (block['to'], block['amount'])):
            version, balance = self.table[name].values()
            self.table[name] = {'version': version + 1, 'balance': balance + change}
            legs.append({'account': name, 'previous': version, **self.table[name]})
        return legs

    def hash(self, block):
        text = ''.join(f'{len(str(block[field]).encode())}:{block[field]},' for field in HASHED_FIELDS)
        if self.config['hashProfile'] == 'concatenation':
            text = '{from}{to}{amount}{prev}'.format(**block)
        return hashlib.sha256(text.encode()).hexdigest()

if __name__ == '__main__':
    asyncio.run(main(Node()))
