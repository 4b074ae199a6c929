import annotationlib, asyncio, inspect, json
import nats, nats.aio.client, nats.aio.errors, nats.aio.msg, nats.aio.subscription, nats.errors, nats.nuid

def signature_of(function):
    """An annotation may name a class that is imported only for type checkers, so it must not be evaluated."""
    return inspect.signature(function, annotation_format=annotationlib.Format.STRING)

async def create_subscription():
    Subscription = nats.aio.subscription.Subscription
    if 'conn' in signature_of(Subscription).parameters:
        return Subscription(None)
    return Subscription(None, 1, 'a', '', None, 0, 1, 1)

MODULES = nats, nats.aio, nats.aio.client, nats.aio.errors, nats.aio.msg, nats.aio.subscription, nats.errors, nats.nuid
OBJECTS = nats.NATS(), asyncio.run(create_subscription()), nats.aio.msg.Msg(None), nats.nuid.NUID()
OWNERS = {**{each.__name__: each for each in MODULES}, **{type(each).__name__: each for each in OBJECTS}}

def is_offered(value):
    """Leaves out what a module imports from other packages, and what the stand-in declares only to refuse it."""
    if type(value).__name__ == 'RefusedClassAttribute':
        return False
    if inspect.ismodule(value):
        return value.__name__.startswith('nats')
    return not callable(value) or getattr(value, '__module__', 'nats').startswith('nats')

def list_members(owner):
    values = {name: inspect.getattr_static(owner, name) for name in dir(owner) if not name.startswith('_')}
    return {name: value for name, value in values.items() if is_offered(value) and name not in ('annotations', 'TYPE_CHECKING')}

def list_parameters(function):
    return [each.name for each in signature_of(function).parameters.values() if each.kind == each.POSITIONAL_OR_KEYWORD]

def print_api():
    members = {name: list_members(owner) for name, owner in OWNERS.items()}
    methods = {f'{owner}.{name}': value for owner in members if not owner.startswith('nats')
               for name, value in members[owner].items() if inspect.isfunction(value)}
    print(json.dumps({'members': {owner: list(each) for owner, each in members.items()},
                      'parameters': {name: list_parameters(each) for name, each in methods.items()}}))

def sample(option):
    """Returns a value for an option of `connect`. True is also the number 1."""
    return 'a' if option == 'name' else True
