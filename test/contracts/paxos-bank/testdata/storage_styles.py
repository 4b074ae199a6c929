"""The example node of paxos-bank with other ways to store its state. The argument names the style."""
import asyncio, json, os, pathlib, sys
EXAMPLES = pathlib.Path(__file__).resolve().parents[4] / 'examples'
sys.path[:0] = [str(EXAMPLES), str(EXAMPLES / 'paxos-bank' / 'python')]
import link, node
DATA = pathlib.Path(os.environ['TOUCHSTONE_DATA_DIR'])

class Renames(node.Node):
    """Writes its whole state to a temporary file, and renames that over the previous state."""
    syncs_file = syncs_folder = True

    def read_log(self):
        self.records = json.loads((DATA / 'state').read_text()) if (DATA / 'state').exists() else []
        return list(self.records)
    def write(self, *record):
        self.records.append(record)
        self.is_synced = False
    def publish(self, subject, content):
        if not self.is_synced and hasattr(self, 'records'):
            self.save()
            self.is_synced = True
        link.Node.publish(self, subject, content)

    def save(self):
        with open(DATA / 'state.tmp', 'w') as file:
            file.write(json.dumps(self.records))
            file.flush()
            if self.syncs_file:
                os.fsync(file.fileno())
        os.replace(DATA / 'state.tmp', DATA / 'state')
        if self.syncs_folder:
            folder = os.open(DATA, os.O_RDONLY)
            os.fsync(folder)
            os.close(folder)

class RenamesWithoutFileSync(Renames):
    syncs_file = False

class RenamesWithoutFolderSync(Renames):
    syncs_folder = False

class SeveralFiles(node.Node):
    """Logs only its votes, overwrites its promise in place, and never syncs its debug log."""
    def __init__(self):
        super().__init__()
        (DATA / 'meta').mkdir(exist_ok=True)
        self.promise_file = os.open(DATA / 'meta' / 'promise', os.O_RDWR | os.O_CREAT)
        self.debug = open(DATA / 'debug.log', 'w', buffering=1)

    def read_log(self):
        promise = os.pread(self.promise_file, 64, 0)
        return [*super().read_log(), *([json.loads(promise)] if len(promise) == 64 else [])]
    def write(self, *record):
        print(record[0], file=self.debug)
        if record[0] == 'promise':
            os.pwrite(self.promise_file, json.dumps(record).encode().ljust(64), 0)
            os.fsync(self.promise_file)
        elif record[0] in ('accept', 'record_request'):
            super().write(*record)

class GroupCommit(node.Node):
    """Keeps handling messages while a sync runs in the background, and holds its publications until then."""
    def __init__(self):
        super().__init__()
        self.held, self.flusher = [], None

    def publish(self, subject, content):
        self.held.append((subject, content))
        self.flusher = self.flusher or asyncio.ensure_future(self.flush())
    async def flush(self):
        while self.held:
            batch, self.held = self.held, []
            if not self.is_synced:
                self.is_synced = True
                try:
                    await asyncio.to_thread(os.fdatasync, self.disk.fileno())
                except OSError:
                    os._exit(1)
            for publication in batch:
                link.Node.publish(self, *publication)
        self.flusher = None

asyncio.run(link.main(globals()[sys.argv[1]]()))
