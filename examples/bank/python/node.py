"""A minimal bank. The first node is the primary and keeps the ledger; the others forward requests to it.

Each line on standard input is a message, and so is each line on standard output. Log to standard error.
"""

import json
import os
import sys


def report(kind, **fields):
    """States an invariant, which Touchstone checks across all nodes and restarts."""
    print(json.dumps({'kind': kind, **fields}), flush=True)


class Bank:
    def __init__(self, init):
        self.id = init['node_id']
        self.primary = init['node_ids'][0]
        self.balances = dict(init['config']['balances'])
        self.allows_overdraft = init['config'].get('negativeBalances', False)
        self.results = {}  # By tx, so that a repeated request is not applied twice.
        self.log = open(os.path.join(os.environ['TOUCHSTONE_DATA_DIR'], 'transfers.jsonl'), 'a+b')
        self.log.seek(0)
        saved = self.log.read().partition(b'\0')[0]  # A crash can leave zeros in place of unsynced data.
        complete = saved[: saved.rfind(b'\n') + 1]  # It can also cut off the last line.
        self.log.truncate(len(complete))
        os.fsync(self.log.fileno())
        for line in complete.splitlines():
            self.apply(json.loads(line))
        report('monotonic', key='transfers', value=len(self.results))

    def send(self, dest, body):
        print(json.dumps({'src': self.id, 'dest': dest, 'body': body}), flush=True)

    def reply(self, client, request, body):
        self.send(client, {**body, 'in_reply_to': request['msg_id']})

    def handle(self, src, body):
        if body['type'] == 'init':
            self.reply(src, body, {'type': 'init_ok'})
        elif body['type'] == 'forward':
            self.reply(body['client'], body['request'], self.execute(body['request']))
        elif self.id == self.primary:
            self.reply(src, body, self.execute(body))
        else:
            self.send(self.primary, {'type': 'forward', 'client': src, 'request': body})

    def execute(self, request):
        account_fields = {'transfer': ['from', 'to'], 'balance': ['account']}.get(request['type'], [])
        if any(request.get(field) not in self.balances for field in account_fields):
            return {'type': 'error', 'code': 20, 'text': 'no such account'}
        if request['type'] == 'transfer':
            tx = request.get('tx')
            amount = request.get('amount')
            if not (isinstance(tx, str) and tx and isinstance(amount, int) and amount > 0):
                return {'type': 'error', 'code': 12, 'text': 'expected a tx and a positive amount'}
            if request['tx'] not in self.results:
                self.save(request)
                self.apply(request)
                report('monotonic', key='transfers', value=len(self.results))
            else:
                report('reached', name='repeated transfer')
            return {'type': 'transfer_ok', 'result': self.results[request['tx']]}
        if request['type'] == 'balance':
            return {'type': 'balance_ok', 'balance': self.balances[request['account']]}
        if request['type'] == 'read':
            return {'type': 'read_ok', 'balances': self.balances}
        return {'type': 'error', 'code': 10, 'text': 'not supported'}

    def save(self, transfer):
        """Makes a transfer durable. If the sync fails, the exception ends the node before it replies."""
        self.log.write(json.dumps(transfer).encode() + b'\n')
        self.log.flush()
        os.fsync(self.log.fileno())

    def apply(self, transfer):
        is_covered = self.allows_overdraft or self.balances[transfer['from']] >= transfer['amount']
        if is_covered:
            self.balances[transfer['from']] -= transfer['amount']
            self.balances[transfer['to']] += transfer['amount']
        self.results[transfer['tx']] = 'applied' if is_covered else 'refused'
        report('agree', key=f'transfer/{len(self.results)}', value=[transfer['tx'], self.results[transfer['tx']]])
        balance = self.balances[transfer['from']]
        is_allowed = self.allows_overdraft or balance >= 0
        report('assert', name='no overdraft', ok=is_allowed, account=transfer['from'], balance=balance)


def main():
    bank = None
    for line in sys.stdin:
        message = json.loads(line)
        if bank is None:
            bank = Bank(message['body'])  # The first message is init.
        bank.handle(message['src'], message['body'])


if __name__ == '__main__':
    main()
