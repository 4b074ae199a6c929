"""The txn-list-append and txn-rw-register workloads. The whole database is one value in the lin-kv service."""

from protocol import serve, update


def execute(operations, before):
    """Returns the new database, and the operations with their reads filled in."""
    database, results = dict(before), []
    for kind, key, value in operations:
        name = str(key)
        if kind == "append":
            database[name] = [*database.get(name, []), value]
        elif kind == "w":
            database[name] = value
        results.append([kind, key, database.get(name) if kind == "r" else value])
    return database, results


async def txn(body):
    before = await update("root", {}, lambda database: execute(body["txn"], database)[0])
    return {"txn": execute(body["txn"], before)[1]}


serve(txn=txn)
