// A key-value store on libraft, with the library's own transport and storage. Reads go through the log.
#include <execinfo.h>
#include <fcntl.h>
#include <raft.h>
#include <raft/uv.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MAX_KEYS = 4096, COMMAND_BYTES = 64 };

static struct raft raft;
static struct {
  long size;
  struct {
    long key, value;
  } pairs[MAX_KEYS];
} store;
static int events;
static unsigned next_tag;

// A connection is freed when it is closed and the library has finished its request.
struct connection {
  uv_tcp_t tcp;
  int references;
  size_t length;
  char input[256];
};

static void report(const char *format, ...) {
  char line[512];
  va_list arguments;
  va_start(arguments, format);
  int length = vsnprintf(line, sizeof line - 1, format, arguments);
  va_end(arguments);
  line[length++] = '\n';
  if (events >= 0 && write(events, line, length) != length) abort();
}

static void check(int status, const char *step) {
  if (status == 0) return;
  fprintf(stderr, "%s failed (%d): %s\n", step, status, raft.errmsg);
  exit(1);
}

static int apply(struct raft_fsm *fsm, const struct raft_buffer *buffer, void **result) {
  static char reply[64];
  const char *command = buffer->base;
  char type[8];
  long key, first, second, i = 0;
  report("{\"kind\":\"agree\",\"key\":\"apply/%llu\",\"value\":\"%s\"}", raft_last_applied(&raft) + 1, command);
  sscanf(command, "%*s %7s %ld %ld %ld", type, &key, &first, &second);
  while (i < store.size && store.pairs[i].key != key) i++;
  if (i == MAX_KEYS) abort();
  strcpy(reply, "{}");
  if (type[0] == 'w') {
    if (i == store.size) store.pairs[store.size++].key = key;
    store.pairs[i].value = first;
  } else if (i == store.size) strcpy(reply, "{\"error\":20}");
  else if (type[0] == 'r') sprintf(reply, "{\"value\":%ld}", store.pairs[i].value);
  else if (store.pairs[i].value != first) strcpy(reply, "{\"error\":22}");
  else store.pairs[i].value = second;
  *result = reply;
  return 0;
}

static int snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count) {
  size_t length = sizeof store.size + store.size * sizeof store.pairs[0];
  *count = 1;
  *buffers = raft_malloc(sizeof **buffers);
  **buffers = (struct raft_buffer){memcpy(raft_malloc(length), &store, length), length};
  return 0;
}

static int restore(struct raft_fsm *fsm, struct raft_buffer *buffer) {
  if (buffer->len > sizeof store) return RAFT_MALFORMED;
  memcpy(&store, buffer->base, buffer->len);
  raft_free(buffer->base);
  return 0;
}

// Runs in the library's loop, between its callbacks.
static void report_changes(uv_check_t *handle) {
  static raft_term term, led_term;
  static raft_index commit;
  if (raft.current_term != term) report("{\"kind\":\"monotonic\",\"key\":\"term\",\"value\":%llu}", term = raft.current_term);
  if (raft.commit_index != commit)
    report("{\"kind\":\"monotonic\",\"key\":\"commit\",\"value\":%llu,\"volatile\":true,\"converges\":true}",
           commit = raft.commit_index);
  if (raft_state(&raft) == RAFT_LEADER && led_term != term) {
    report("{\"kind\":\"agree\",\"key\":\"leader/%llu\",\"value\":%llu}", led_term = term, raft.id);
    report("{\"kind\":\"lead\"}");
    fprintf(stderr, "leading term %llu, last index %llu, commit %llu\n", term, raft_last_index(&raft), commit);
  }
}

static void release(struct connection *connection) {
  if (--connection->references == 0) free(connection);
}

static void on_close(uv_handle_t *handle) { release((struct connection *)handle); }

static void reply(struct connection *connection, const char *text) {
  uv_buf_t parts[] = {uv_buf_init((char *)text, strlen(text)), uv_buf_init("\n", 1)};
  if (!uv_is_closing((uv_handle_t *)connection)) uv_try_write((uv_stream_t *)connection, parts, 2);
  release(connection);
}

static void reply_error(struct connection *connection, const char *outcome, int status) {
  char text[256];
  snprintf(text, sizeof text, "{\"error\":\"%s\",\"text\":\"%s\"}", outcome, raft_strerror(status));
  reply(connection, text);
}

static void on_apply(struct raft_apply *request, int status, void *result) {
  status ? reply_error(request->data, "unknown", status) : reply(request->data, result);
  free(request);
}

static void on_change(struct raft_change *request, int status) {
  status ? reply_error(request->data, "unknown", status) : reply(request->data, "{}");
  free(request);
}

static void on_transfer(struct raft_transfer *request) {
  raft_state(&raft) == RAFT_LEADER ? reply_error(request->data, "unknown", RAFT_CANCELED) : reply(request->data, "{}");
  free(request);
}

static void reply_status(struct connection *connection) {
  char text[2048], *end = text;
  end += sprintf(end, "{\"id\":%llu,\"leader\":%d,\"term\":%llu,\"applied\":%llu,\"changing\":%llu,\"servers\":[", raft.id,
                 raft_state(&raft) == RAFT_LEADER, raft.current_term, raft_last_applied(&raft),
                 raft.configuration_uncommitted_index);
  for (unsigned i = 0; i < raft.configuration.n; i++) {
    struct raft_server *server = &raft.configuration.servers[i];
    end += sprintf(end, "%s{\"id\":%llu,\"address\":\"%s\",\"voter\":%d}", i ? "," : "", server->id, server->address,
                   server->role == RAFT_VOTER);
  }
  strcpy(end, "]}");
  reply(connection, text);
}

static void handle(struct connection *connection, const char *line) {
  char type[16] = "", address[64] = "";
  raft_id id = 0;
  int status;
  sscanf(line, "%15s %llu %63s", type, &id, address);
  connection->references++;
  if (!strcmp(type, "status")) return reply_status(connection);
  union {
    struct raft_apply apply;
    struct raft_change change;
    struct raft_transfer transfer;
  } *request = calloc(1, sizeof *request);
  request->apply.data = connection;  // The first field of all three.
  if (!strcmp(type, "add")) status = raft_add(&raft, &request->change, id, address, on_change);
  else if (!strcmp(type, "promote")) status = raft_assign(&raft, &request->change, id, RAFT_VOTER, on_change);
  else if (!strcmp(type, "remove")) status = raft_remove(&raft, &request->change, id, on_change);
  else if (!strcmp(type, "transfer")) status = raft_transfer(&raft, &request->transfer, id, on_transfer);
  else {
    // The tag makes equal commands distinguishable.
    struct raft_buffer buffer = {raft_calloc(1, COMMAND_BYTES), COMMAND_BYTES};
    snprintf(buffer.base, COMMAND_BYTES, "t%llu.%u %.40s", raft.current_term, next_tag++, line);
    status = raft_apply(&raft, &request->apply, &buffer, 1, on_apply);
    if (status == RAFT_NOTLEADER) raft_free(buffer.base);
  }
  if (status == 0) return;
  reply_error(connection, status == RAFT_NOTLEADER ? "failed" : "unknown", status);
  free(request);
}

static void allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer) {
  struct connection *connection = (struct connection *)handle;
  *buffer = uv_buf_init(connection->input + connection->length, sizeof connection->input - connection->length);
}

// A client has at most one request in flight.
static void on_read(uv_stream_t *stream, ssize_t count, const uv_buf_t *buffer) {
  struct connection *connection = (struct connection *)stream;
  if (count < 0) return uv_close((uv_handle_t *)stream, on_close);
  connection->length += count;
  char *end = memchr(connection->input, '\n', connection->length);
  if (!end) return;
  *end = 0;
  connection->length = 0;
  handle(connection, connection->input);
}

static void on_connection(uv_stream_t *listener, int status) {
  if (status < 0) return;
  struct connection *connection = calloc(1, sizeof *connection);
  connection->references = 1;
  uv_tcp_init(listener->loop, &connection->tcp);
  if (uv_accept(listener, (uv_stream_t *)connection)) return uv_close((uv_handle_t *)connection, on_close);
  uv_tcp_nodelay(&connection->tcp, 1);
  uv_read_start((uv_stream_t *)connection, allocate, on_read);
}

// Prints the library's trace, without the lines that every entry or heartbeat causes.
static void trace(struct raft_tracer *tracer, const char *file, int line, const char *message) {
  static const char *topics[] = {"snapshot", "truncat", "convert", "membership", "start.c",
                                 "mismatch", "fail",    "uv.c",    "uv_segment"};
  if (strstr(file, "uv_send") || strstr(file, "uv_list") || strstr(file, "uv_tcp")) return;
  for (size_t i = 0; i < sizeof topics / sizeof *topics; i++)
    if (strstr(file, topics[i]) || strstr(message, topics[i])) return (void)fprintf(stderr, "%s:%d %s\n", file, line, message);
}

static void on_crash(int number) {
  void *frames[32];
  backtrace_symbols_fd(frames, backtrace(frames, 32), STDERR_FILENO);
  signal(number, SIG_DFL);
  raise(number);
}

static void sync_folder(void) {
  int folder = open(".", O_RDONLY);
  check(fsync(folder), "fsync");
  close(folder);
}

// A joining member draws an ID, and keeps it in its folder.
static raft_id load_id(void) {
  unsigned id = 0;
  int file = open("id", O_RDWR | O_CREAT, 0644);
  if (read(file, &id, sizeof id) != sizeof id || id == 0) {
    check(getrandom(&id, sizeof id, 0) != sizeof id, "getrandom");
    id = 100 + id % 1000000;
  }
  check(pwrite(file, &id, sizeof id, 0) != sizeof id || fsync(file), "storing the ID");
  close(file);
  return id;
}

static void bootstrap(char *addresses) {
  struct raft_configuration configuration;
  raft_configuration_init(&configuration);
  raft_id id = 1;
  for (char *address = strtok(addresses, ","); address; address = strtok(NULL, ","))
    check(raft_configuration_add(&configuration, id++, address, RAFT_VOTER), "raft_configuration_add");
  int status = raft_bootstrap(&raft, &configuration);
  if (status != RAFT_CANTBOOTSTRAP) check(status, "raft_bootstrap");
  raft_configuration_close(&configuration);
}

// Arguments: HOST CLIENT_PORT RAFT_ADDRESS ID ALL_ADDRESSES SNAPSHOT_AFTER TRAILING SEGMENT_BYTES PRE_VOTE. A joining member has
// ID 0.
int main(int argc, char **argv) {
  static struct raft_uv_transport transport;
  static struct raft_io io;
  static struct raft_fsm fsm = {.version = 1, .apply = apply, .snapshot = snapshot, .restore = restore};
  static struct raft_tracer tracer = {.enabled = true, .emit = trace};
  static uv_tcp_t listener;
  static uv_check_t watcher;
  struct sockaddr_in address;
  uv_loop_t *loop = uv_default_loop();
  check(argc != 10, "parsing the arguments");
  signal(SIGPIPE, SIG_IGN);
  signal(SIGSEGV, on_crash);
  events = getenv("TOUCHSTONE_EVENTS") ? open(getenv("TOUCHSTONE_EVENTS"), O_WRONLY | O_APPEND | O_CREAT, 0644) : -1;
  bool joining = atoi(argv[4]) == 0;
  raft_id id = joining ? load_id() : atoi(argv[4]);
  mkdir("raft", 0755);
  sync_folder();
  unsigned seed;
  check(getrandom(&seed, sizeof seed, 0) != sizeof seed, "getrandom");
  srand(seed);

  check(raft_uv_tcp_init(&transport, loop), "raft_uv_tcp_init");
  check(raft_uv_init(&io, loop, "raft", &transport), "raft_uv_init");
  raft_uv_set_segment_size(&io, atoi(argv[8]));
  raft_uv_set_tracer(&io, &tracer);
  check(raft_init(&raft, &io, &fsm, id, argv[3]), "raft_init");
  raft.tracer = &tracer;
  raft_set_snapshot_threshold(&raft, atoi(argv[6]));
  raft_set_snapshot_trailing(&raft, atoi(argv[7]));
  raft_set_pre_vote(&raft, atoi(argv[9]));
  raft_set_install_snapshot_timeout(&raft, 3000);
  if (!joining) bootstrap(argv[5]);
  check(raft_start(&raft), "raft_start");

  uv_ip4_addr(argv[1], atoi(argv[2]), &address);
  uv_tcp_init(loop, &listener);
  check(uv_tcp_bind(&listener, (struct sockaddr *)&address, 0), "bind");
  check(uv_listen((uv_stream_t *)&listener, 128, on_connection), "listen");
  uv_check_init(loop, &watcher);
  uv_check_start(&watcher, report_changes);
  return uv_run(loop, UV_RUN_DEFAULT);
}
