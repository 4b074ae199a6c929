"""Shared by the nodes with planted bugs. Importing it makes the modules in examples/ importable.

The environment variable BUG names the one bug that is switched on. Without it, a node is correct.
"""
import importlib.util, os, pathlib, sys
EXAMPLES = pathlib.Path(__file__).resolve().parents[3] / 'examples'
BUG = os.environ.get('BUG', '')
sys.path.insert(0, str(EXAMPLES))

def load_example(system):
    """Returns the module of a system's Python example node."""
    spec = importlib.util.spec_from_file_location('example', EXAMPLES / system / 'python' / 'node.py')
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module

def bug(name, matters=True):
    """Returns whether the bug is switched on and makes a difference here.

    Logs "REACHED name" where it does. A correct node logs this for every bug that would have made a difference, so one
    run shows which bugs a scenario can trigger.
    """
    if matters and BUG in ('', name):
        print('REACHED', name, file=sys.stderr, flush=True)
    return bool(matters) and BUG == name
