"""The example node without any optional evidence: it sends no Ts-Seq, no Ts-Seen and no clocks."""

import asyncio
import json
import node


class Silent(node.Node):
    def publish(self, subject, content):
        fields = content.get('body', content)  # a local event has no body
        fields.pop('clock', None)
        self.outbox.put_nowait({'subject': subject, 'payload': json.dumps(content).encode()})


asyncio.run(node.link.main(Silent()))
