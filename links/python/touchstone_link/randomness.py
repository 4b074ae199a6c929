"""Derives every source of randomness from the incarnation's seed."""

import os
import random
import sys
import uuid
from typing import Any

from . import patching

_entropy = random.Random(0)


def seed(incarnation_seed: int) -> None:
    _entropy.seed(incarnation_seed)
    random.seed()


def replacements() -> patching.Replacements:
    # `secrets`, `uuid.uuid4` and `random.SystemRandom` all call `os.urandom`.
    in_os = patching.by_name(os, urandom=_entropy.randbytes, getrandom=lambda size, flags=0: _entropy.randbytes(size))
    # asyncio has imported `ssl`, unless Python was built without it.
    return {**in_os, **patching.by_name(sys.modules.get('ssl', os), RAND_bytes=_entropy.randbytes)}


def patch_generators() -> None:
    """Covers the generators that would get their entropy from C code."""
    real_seed = random.Random.seed

    def seed_generator(self: random.Random, a: Any = None, version: int = 2) -> None:
        real_seed(self, _entropy.getrandbits(64) if a is None else a, version)

    random.Random.seed = seed_generator  # type: ignore[method-assign]
    random.seed = vars(random)['_inst'].seed
    # Without these, `uuid1` would use libuuid and the machine's network address.
    vars(uuid).update(_generate_time_safe=None, _node=0x0200_0000_0001)
