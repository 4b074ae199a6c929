"""The example node with a planted bug, which Touchstone must find.

It enters the critical section once all nodes have replied, even if another node's request is older.
"""

import asyncio
import node


class Impatient(node.Node):
    def is_first_in_queue(self):
        return True


asyncio.run(node.link.main(Impatient()))
