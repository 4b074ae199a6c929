"""The unique-ids workload. IDs are random, so nodes need not communicate."""

import uuid

from protocol import serve


async def generate(body):
    return {"id": str(uuid.uuid4())}


serve(generate=generate)
