"""Virtual replacements for the clocks in `time` and `datetime`, and for sleeping."""

import datetime
import gc
import logging
import math
import os
import sys
import time
from time import asctime, ctime, gmtime, localtime, strftime
from typing import Any

from . import patching, steps

# A reading takes a microsecond, so that timestamps of that resolution differ. Once the clocks are far ahead of the
# simulator's, it takes much less, so that a loop of readings does not skew them.
_READING_NS = 1000
_FAST_READING_NS = 10
_LARGE_LEAD_NS = 100_000

# A loop that waits for a clock must let the simulator's time pass too. Therefore this many readings at the same
# virtual time take one tick.
_READINGS_PER_TICK = 1000
TICK_NS = 1_000_000

_last_reading = -1
_equal_readings = 0


def start() -> None:
    # `logging` read the real clock when the server imported it, and computes `relativeCreated` from that.
    vars(logging)['_startTime'] = wall_ns()


def monotonic_ns() -> int:
    global _last_reading, _equal_readings
    sent_ns = steps.monotonic_ns - steps.lead_ns
    if sent_ns != _last_reading:
        _last_reading, _equal_readings = sent_ns, 0
    _equal_readings += 1
    if _equal_readings > _READINGS_PER_TICK:
        steps.block_until(steps.monotonic_ns + TICK_NS)
    elapsed_ns = _READING_NS if steps.lead_ns < _LARGE_LEAD_NS else _FAST_READING_NS
    steps.monotonic_ns += elapsed_ns
    steps.wall_ns += elapsed_ns
    steps.lead_ns += elapsed_ns
    return steps.monotonic_ns


def monotonic() -> float:
    return monotonic_ns() / 1e9


def wall_ns() -> int:
    monotonic_ns()
    return steps.wall_ns


def wall() -> float:
    return wall_ns() / 10**9


def sleep(seconds: float) -> None:
    if seconds < 0:
        raise ValueError('sleep length must be non-negative')
    steps.block_until(steps.monotonic_ns + math.ceil(seconds * 1e9))


def _clock_gettime_ns(clock: int) -> int:
    return wall_ns() if clock == time.CLOCK_REALTIME else monotonic_ns()


def _or_now(seconds: float | None) -> float:
    return wall() if seconds is None else seconds


def _times() -> os.times_result:
    return os.times_result((monotonic(), 0.0, 0.0, 0.0, monotonic()))


def replacements() -> patching.Replacements:
    in_time = patching.by_name(
        time,
        time=wall,
        time_ns=wall_ns,
        monotonic=monotonic,
        monotonic_ns=monotonic_ns,
        perf_counter=monotonic,
        perf_counter_ns=monotonic_ns,
        process_time=monotonic,
        process_time_ns=monotonic_ns,
        thread_time=monotonic,
        thread_time_ns=monotonic_ns,
        clock_gettime=lambda clock: _clock_gettime_ns(clock) / 10**9,
        clock_gettime_ns=_clock_gettime_ns,
        sleep=sleep,
        gmtime=lambda seconds=None: gmtime(_or_now(seconds)),
        localtime=lambda seconds=None: localtime(_or_now(seconds)),
        ctime=lambda seconds=None: ctime(_or_now(seconds)),
        asctime=lambda moment=None: asctime(moment or localtime(wall())),
        strftime=lambda pattern, moment=None: strftime(pattern, moment or localtime(wall())),
    )
    return {**in_time, os.times: _times}


def patch_datetime() -> None:
    """Changes the built-in classes in place. A subclass would break `type(x) is datetime`, pickle and C extensions."""

    def now(cls: type[datetime.datetime], tz: datetime.tzinfo | None = None) -> datetime.datetime:
        return cls.fromtimestamp(wall(), tz)

    def utcnow(cls: type[datetime.datetime]) -> datetime.datetime:
        return now(cls, datetime.UTC).replace(tzinfo=None)

    def today(cls: type[datetime.date]) -> datetime.date:
        return cls.fromtimestamp(wall())

    _writable_attributes(datetime.datetime).update(now=classmethod(now), utcnow=classmethod(utcnow))
    _writable_attributes(datetime.date).update(today=classmethod(today))
    sys._clear_internal_caches()


def _writable_attributes(builtin_class: type) -> dict[str, Any]:
    attributes: dict[str, Any] = gc.get_referents(vars(builtin_class))[0]
    return attributes
