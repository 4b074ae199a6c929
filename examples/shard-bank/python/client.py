"""An example client for shard-bank that coordinates two-phase commit.

It implements specs/clients.md and specs/shard-bank/.
"""

import asyncio
import sys

sys.path.append(f'{sys.path[0]}/../..')  # finds link.py in examples/ if there is no copy next to this file
import link

ACCOUNT_LOCKED = 30  # the error code after which a request is retried


class Client(link.Node):
    def __init__(self):
        super().__init__()
        self.clusters = {}  # the nodes that own each account
        self.awaited = {}  # futures for replies, by msg_id

    def init(self, config):
        for group in config['groups'].values():
            for account_range in group['accounts']:
                first, last = account_range.split('..')
                for account in range(int(first), int(last) + 1):
                    self.clusters[str(account)] = group['nodes']

    def hear(self, src, body):
        kind = body['type']
        if kind == 'init':
            self.msg_id = max(self.msg_id, body['msg_id'])  # lower ids were used before this client restarted
            self.init(body['config'])
            self.reply(src, body, type='init_ok')
        elif kind == 'invoke':
            asyncio.create_task(self.execute(src, body))
        elif body.get('in_reply_to') in self.awaited and body.get('code') != ACCOUNT_LOCKED:
            response = self.awaited[body['in_reply_to']]
            if not response.done():
                response.set_result(body)

    async def execute(self, src, operation):
        if operation['do'] == 'transfer':
            outcome = await self.transfer(operation)
        else:
            outcome = await self.read(operation)
        self.reply(src, operation, **outcome)

    async def request(self, nodes, attempts, **body):
        """Tries the contact servers in turn until one of them replies."""
        response = asyncio.get_running_loop().create_future()
        for attempt in range(attempts):
            msg_id = self.send(nodes[attempt % len(nodes)], **body)
            self.awaited[msg_id] = response
            await asyncio.wait([response], timeout=min(1, 0.2 + 0.1 * attempt))
            if response.done():
                return response.result()
        return {'type': 'error', 'code': 0, 'text': 'no reply'}

    def contacts(self, account, first):
        """Returns the nodes that own an account, beginning with `first`."""
        return sorted(self.clusters[account], key=lambda node: node != first)

    async def read(self, operation):
        account = operation['account']
        mode = 'copy' if operation['do'] == 'balance-copy' else 'latest'
        nodes = self.contacts(account, operation['at'])
        response = await self.request(nodes, attempts=8, type='balance', account=account, read=mode)
        return outcome_of(response)

    async def transfer(self, operation):
        fields = {field: operation[field] for field in ('tx', 'from', 'to', 'amount')}
        sender_nodes = self.contacts(fields['from'], operation['at'])
        receiver_nodes = self.contacts(fields['to'], operation.get('via'))
        if self.clusters[fields['from']] == self.clusters[fields['to']]:
            response = await self.request(sender_nodes, attempts=8, type='transfer', **fields)
            return outcome_of(response)

        async def request_both(message_type, attempts):
            return await asyncio.gather(
                self.request(sender_nodes, attempts, type=message_type, **fields),
                self.request(receiver_nodes, attempts, type=message_type, **fields),
            )

        votes = await request_both('2PC-PREPARE', attempts=5)
        commits = all(vote['type'] == '2PC-PREPARED' for vote in votes)
        acks = await request_both('2PC-COMMIT' if commits else '2PC-ABORT', attempts=20)
        if any(response['type'] != '2PC-ACK' for response in acks):
            return {'type': 'error', 'code': 0, 'text': 'a cluster did not acknowledge the decision'}
        if commits:
            return {'type': 'ok', 'result': 'applied', 'tx': fields['tx'], 'legs': [vote['leg'] for vote in votes]}
        for vote in votes:
            if vote['type'] == '2PC-REFUSED':
                return outcome_of(vote)
        return {'type': 'error', 'code': 14, 'text': 'aborted: a cluster did not vote to commit'}


def outcome_of(response):
    """Converts a node's reply into the outcome of the whole operation."""
    fields = {name: value for name, value in response.items() if name not in ('msg_id', 'in_reply_to')}
    return fields if response['type'] == 'error' else {**fields, 'type': 'ok'}


if __name__ == '__main__':
    asyncio.run(link.main(Client()))
