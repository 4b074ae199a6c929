"""The txn-list-append and txn-rw-register workloads. The whole database is one value in the lin-kv service."""

from protocol import serve, update


def execute(operations, before):
    """Returns the new database, and the operations with their reads filled in."""
    database = dict(before)
    results = []
    for kind, key, value in operations:
        name = str(key)
        if kind == "append":
            database[name] = [*database.get(name, []), value]
        elif kind == "w":
            database[name] = value
        results.append([kind, key, database.get(name) if kind == "r" else value])
    return database, results


async def txn(body):
    def change(database):
        after, _results = execute(body["txn"], database)
        return after

    before = await update("root", {}, change)
    _after, results = execute(body["txn"], before)
    return {"txn": results}


serve(txn=txn)
