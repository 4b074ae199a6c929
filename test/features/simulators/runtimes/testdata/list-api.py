# Prints a JSON object with a fingerprint of every module of the standard library, and of every function in those below.
# Python code reaches the outside only through native code, and these modules have its clocks, randomness, threads and waits.
import datetime, importlib, json, sys

MODULES = '_thread asyncio faulthandler fcntl os random resource secrets select selectors signal ssl threading time uuid'

owners = {name: importlib.import_module(name) for name in MODULES.split()}
owners.update({'datetime.date': datetime.date, 'datetime.datetime': datetime.datetime})
api = {'modules ' + name: '' for name in sys.stdlib_module_names}
for owner, value in owners.items():
    for name in dir(value):
        member = getattr(value, name)
        if callable(member) and not name.startswith('_'):
            api[f'{owner} {name}'] = f"{type(member).__name__} {getattr(member, '__name__', '')}"
print(json.dumps(api))
