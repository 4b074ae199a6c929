"""Replaces built-in functions throughout the interpreter."""

import os
import sys
from collections.abc import Callable, Iterable, Mapping
from types import ModuleType

Function = Callable[..., object]
Replacements = Mapping[Function, Function]

# The link and the import system call the real functions through these modules.
_UNPATCHED_MODULES = ('touchstone_link', 'posix', '_io')


def by_name(module: ModuleType, **replacements: Function) -> Replacements:
    """Pairs a module's functions with their replacements. Skips those that this platform lacks."""
    return {getattr(module, name): new for name, new in replacements.items() if hasattr(module, name)}


def replace_everywhere(groups: Iterable[Replacements]) -> None:
    """Rebinds each module-level name of the old functions, including those from `from time import monotonic`."""
    # A built-in function that is stored in a class (`clock = time.time`) does not become a method, but a Python
    # function does. Its `__call__` attribute behaves like the built-in.
    replacements = {id(old): new.__call__ for group in groups for old, new in group.items()}  # type: ignore[operator]
    for module_name, module in list(sys.modules.items()):
        if isinstance(module, ModuleType) and module_name.partition('.')[0] not in _UNPATCHED_MODULES:
            names = vars(module)
            names.update({name: replacements[id(old)] for name, old in names.items() if id(old) in replacements})
    for capable in os.supports_fd, os.supports_dir_fd, os.supports_follow_symlinks:
        capable.update([replacements[id(old)] for old in capable if id(old) in replacements])
