"""An example client for shard-bank that coordinates two-phase commit.

It implements specs/clients.md and specs/shard-bank/.
"""
import asyncio, sys
sys.path.append(f'{sys.path[0]}/../..')  # finds link.py in examples/ if there is no copy next to this file
import link

class Client(link.Node):
    def __init__(self):
        super().__init__()
        self.clusters, self.awaited = {}, {}  # the nodes that own each account; futures for replies, by msg_id

    def hear(self, src, body):
        match body:
            case {'type': 'init', 'msg_id': first, 'config': config}:
                self.msg_id = max(self.msg_id, first)  # lower ids were used before this client restarted
                for group in config['groups'].values():
                    for low, high in (span.split('..') for span in group['accounts']):
                        self.clusters.update({str(account): group['nodes'] for account in range(int(low), int(high) + 1)})
                self.reply(src, body, type='init_ok')
            case {'type': 'invoke'}:
                asyncio.create_task(self.execute(src, body))
            case {'in_reply_to': msg_id} if msg_id in self.awaited and body.get('code') != 30:  # 30: locked, so retry
                response = self.awaited[msg_id]
                response.done() or response.set_result(body)

    async def execute(self, src, operation):
        outcome = await (self.transfer(operation) if operation['do'] == 'transfer' else self.read(operation))
        self.reply(src, operation, **outcome)

    async def request(self, nodes, attempts, **body):
        """Tries the contact servers in turn until one of them replies."""
        response = asyncio.get_running_loop().create_future()
        for n in range(attempts):
            self.awaited[self.send(nodes[n % len(nodes)], **body)] = response
            await asyncio.wait([response], timeout=min(1, 0.2 + 0.1 * n))
            if response.done():
                return response.result()
        return {'type': 'error', 'code': 0, 'text': 'no reply'}

    def contacts(self, account, first):
        return sorted(self.clusters[account], key=lambda node: node != first)

    async def read(self, operation):
        account, read = operation['account'], 'copy' if operation['do'] == 'balance-copy' else 'latest'
        nodes = self.contacts(account, operation['at'])
        return outcome_of(await self.request(nodes, 8, type='balance', account=account, read=read))

    async def transfer(self, operation):
        fields = {field: operation[field] for field in ('tx', 'from', 'to', 'amount')}
        sender, receiver = fields['from'], fields['to']
        clusters = self.contacts(sender, operation['at']), self.contacts(receiver, operation.get('via'))
        if self.clusters[sender] == self.clusters[receiver]:
            return outcome_of(await self.request(clusters[0], 8, type='transfer', **fields))

        async def request_both(attempts, type):
            return await asyncio.gather(*(self.request(nodes, attempts, type=type, **fields) for nodes in clusters))
        votes = await request_both(5, '2PC-PREPARE')
        commits = all(vote['type'] == '2PC-PREPARED' for vote in votes)
        acks = await request_both(20, '2PC-COMMIT' if commits else '2PC-ABORT')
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
