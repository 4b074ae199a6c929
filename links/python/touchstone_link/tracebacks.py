"""Describes stacks and exceptions in terms of the user's code."""

import itertools
import os
import sys
import traceback
from collections.abc import Iterable
from types import FrameType

LINK_FOLDER = os.path.dirname(os.path.dirname(os.path.abspath(__file__))) + os.sep
_STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
# The link, and the modules through which it is started and starts the program.
_HIDDEN = (LINK_FOLDER, '<frozen ', _STANDARD_LIBRARY + 'site.py', _STANDARD_LIBRARY + 'runpy.py')
_NOT_USER_CODE = (*_HIDDEN, _STANDARD_LIBRARY)

# Where the running executor job was submitted. The job's own stack may have no frame of the user's.
job_location = ''


def locate_caller() -> str:
    """Returns ' at FILE:LINE' for the user's code that led to the current call, or '' if there is none."""
    stack: Iterable[tuple[FrameType, int]] = traceback.walk_stack(sys._getframe())
    if job_location:
        stack = itertools.takewhile(lambda entry: entry[0].f_code.co_name != '_run_job', stack)
    return _locate(stack) or job_location


def summarize(error: BaseException) -> str:
    """Returns one line such as "KeyError: 'tx' at node.py:25"."""
    while members := _group_members(error):
        error = members[0]
    frames = reversed(list(traceback.walk_tb(error.__traceback__)))
    message = str(error).partition('\n')[0]
    return type(error).__name__ + (message and f': {message}') + _locate(frames)


def format_exception(error: BaseException) -> str:
    """Formats an exception as the interpreter does, but without the link's frames."""
    report = traceback.TracebackException.from_exception(error)
    pending: list[traceback.TracebackException | None] = [report]
    while pending:
        if part := pending.pop():
            part.stack[:] = _without_link(part.stack)
            pending += [part.__cause__, part.__context__, *(getattr(part, 'exceptions', None) or ())]
    return ''.join(report.format())


def format_stack(frame: FrameType | None) -> str:
    return ''.join(traceback.format_list(_without_link(traceback.extract_stack(frame))))


def _group_members(error: BaseException) -> tuple[BaseException, ...]:
    return error.exceptions if isinstance(error, BaseExceptionGroup) else ()


def _without_link(stack: traceback.StackSummary) -> list[traceback.FrameSummary]:
    return [frame for frame in stack if not frame.filename.startswith(_HIDDEN)]


def _locate(innermost_first: Iterable[tuple[FrameType, int]]) -> str:
    """Names the innermost line of the user's own files, after that of an installed package which it has called."""
    in_package = ''
    for frame, line in innermost_first:
        path = frame.f_code.co_filename
        if '/site-packages/' in path or '/dist-packages/' in path:
            in_package = in_package or f' at {path.rpartition("-packages/")[2]}:{line}'
        elif not path.startswith(_NOT_USER_CODE):
            own = f'{os.path.basename(path)}:{line}'
            return f'{in_package}, called from {own}' if in_package else f' at {own}'
    return in_package
