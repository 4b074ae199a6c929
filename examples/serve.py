"""What the node protocol asks of every node: it answers init, and passes each other message to its handler."""

import asyncio
from collections.abc import Callable
from typing import Any

import link

NOT_SUPPORTED = 10

Handlers = dict[str, Callable[[str, Any], None]]


class Node(link.Node):
    """A subclass implements start. Its handlers and timers run one at a time, and an exception ends the node."""

    def __init__(self):
        super().__init__()
        self.peers = []
        self.handlers = None

    def start(self, config) -> Handlers:
        """Returns the handlers by type of message. Each gets the sender and the body."""
        raise NotImplementedError

    def after(self, ms, action):
        """Calls action once after a delay, and returns a timer that you can cancel."""
        return asyncio.get_running_loop().call_later(ms / 1000, action)

    def hear(self, src, body):
        kind = body.get('type')
        if kind == 'init':
            # The harness repeats init until it gets a reply, and also sends it to see whether the node is alive.
            if self.handlers is None:
                self.peers = [other for other in body['node_ids'] if other != self.id]
                self.handlers = self.start(body.get('config', {}))
            self.reply(src, body, type='init_ok')
        elif kind in self.handlers:
            self.handlers[kind](src, body)
        elif 'msg_id' in body and 'in_reply_to' not in body:
            self.reply(src, body, type='error', code=NOT_SUPPORTED, text=f'no handler for messages of type {kind}')


def run(create_node):
    async def main():
        await link.main(create_node())

    asyncio.run(main())
