import nats.aio.errors
import nats.errors

for module in nats.errors, nats.aio.errors:
    for name, value in vars(module).items():
        if isinstance(value, type):
            print(name, value.__bases__[0].__name__, value('a', 'b', 1, None) if 'Slow' in name else value())
