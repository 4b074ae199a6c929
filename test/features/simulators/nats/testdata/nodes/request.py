# Unsupported: uses Client.request of nats-py
from nats_kit import *

async def main():
    nc = await connect()
    await raises(nats.errors.Error, nc.request(OUT + '.n1', b'{}', timeout=0.01))
    await serve(nc)

run(main)
