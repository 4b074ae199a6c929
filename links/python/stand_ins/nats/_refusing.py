"""Makes the stand-in refuse whatever it does not implement, so that its gaps, in any version, never fail a node."""

from collections.abc import Callable
from typing import NoReturn

from touchstone_link import steps


def _refuse_name(owner: str, name: str) -> NoReturn:
    # Python and its library look for such names on any object.
    if name.startswith('__'):
        raise AttributeError(f'{owner} has no attribute {name!r}')
    steps.uses_nats = True
    steps.refuse(f'uses {owner}.{name} of nats-py')


def refusing_getattr(module: str) -> Callable[[str], object]:
    """Returns the `__getattr__` of a module."""
    return lambda name: _refuse_name(module, name)


class Refusing:
    def __getattr__(self, name: str) -> object:
        _refuse_name(type(self).__name__, name)


class RefusedClassAttribute:
    """`__getattr__` sees only what is read through an instance."""

    def __set_name__(self, owner: type, name: str) -> None:
        self._names = owner.__name__, name

    def __get__(self, *_: object) -> NoReturn:
        _refuse_name(*self._names)
