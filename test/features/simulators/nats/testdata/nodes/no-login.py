# Refused: does not log in
# Fails: Authorization Violation
from nats_kit import *

async def main():
    await serve(await connect(password=None))

run(main)
