"""Runs the user's program as the interpreter would have, had the link not taken over."""

import atexit
import os
import runpy
import site
import sys
from importlib.machinery import SourceFileLoader
from typing import NamedTuple

from . import code_cache, files, tracebacks

# These programs start the node in another process, after running Python themselves to inspect the environment.
_LAUNCHERS = ('conda', 'hatch', 'mamba', 'nox', 'pdm', 'pipenv', 'pipx', 'poetry', 'tox')


class Program(NamedTuple):
    option: str  # '-m', '-c', or '' for a file or folder
    target: str


def from_command_line() -> Program:
    option = sys.argv[0]
    if option not in ('-m', '-c'):
        return Program('', option)
    arguments = sys.orig_argv
    position = len(arguments) - len(sys.argv)
    target = arguments[position]
    if target.startswith('-'):  # as in `-umnode`
        target = target.partition(option[1])[2]
    return Program(option, target)


def find_problem(program: Program) -> str | None:
    """Returns the reason why this command cannot be a simulated node, if there is one."""
    name = os.path.basename(program.target)
    if name in _LAUNCHERS:
        return (
            f'it is started through {name}, which is itself a Python program; '
            'name the Python of its environment instead, as in ".venv/bin/python node.py"'
        )
    if program.target in ('', '-'):
        return 'it runs Python without a script or module'
    if not program.option and not os.path.exists(program.target):
        return f'Python cannot open {program.target}: no such file in {os.getcwd()}'
    return None


def run(program: Program) -> tuple[int, str]:
    """Runs the program to its end. Returns the exit code, and a description of the error if there was one."""
    outcome = 0, ''
    try:
        _customize_site()
        _apply_lazy_imports()
        _execute(program)
    except SystemExit as request:
        outcome = _handle_exit_request(request)
    except BaseException as error:
        if sys.excepthook is sys.__excepthook__:
            sys.stderr.write(tracebacks.format_exception(error))
        else:
            sys.excepthook(type(error), error, error.__traceback__)
        outcome = 1, tracebacks.summarize(error)
    atexit._run_exitfuncs()
    files.flush_all()
    return outcome


def _customize_site() -> None:
    """Imports the `sitecustomize` that the link's own has hidden, and `usercustomize`."""
    del sys.modules['sitecustomize']
    site.execsitecustomize()
    if site.ENABLE_USER_SITE:
        site.execusercustomize()


def _apply_lazy_imports() -> None:
    """The interpreter applies `-X lazy_imports=all` once it has imported `site`, which never happens under the link."""
    if getattr(sys.flags, 'lazy_imports', -1) == 1:
        sys.set_lazy_imports('all')


def _execute(program: Program) -> None:
    main = vars(sys.modules['__main__'])
    run_as_main = vars(runpy)['_run_module_as_main']
    if program.option == '-m':
        _prepend_to_path(os.getcwd())
        run_as_main(program.target)
    elif program.option == '-c':
        _prepend_to_path('')
        exec(program.target, main)
    elif os.path.isdir(program.target) or program.target.endswith(('.pyz', '.zip')):
        sys.path.insert(0, os.path.abspath(program.target))
        run_as_main('__main__', alter_argv=False)
    else:
        path = os.path.abspath(program.target)
        _prepend_to_path(os.path.dirname(os.path.realpath(path)))
        loader = SourceFileLoader('__main__', path)
        main.update(__file__=path, __cached__=None, __loader__=loader)
        exec(code_cache.compile_source(loader.get_data(path), path), main)


def _prepend_to_path(folder: str) -> None:
    if not sys.flags.safe_path:
        sys.path.insert(0, folder)


def _handle_exit_request(request: SystemExit) -> tuple[int, str]:
    if request.code is None or isinstance(request.code, int):
        return (request.code or 0) & 0xFF, tracebacks.summarize(request)
    print(request.code, file=sys.stderr)
    return 1, tracebacks.summarize(request)
