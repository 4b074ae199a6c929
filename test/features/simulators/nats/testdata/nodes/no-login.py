# Refused: does not log in
# Fails: Authorization Violation
# Broken: The broker refused a login
from nats_kit import *

async def main():
    await serve(await connect(password=None))

run(main)
