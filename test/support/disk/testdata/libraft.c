// A replicated set on Canonical's Raft library: libraft ID HOST PORT ADDRESS... Only the leader adds, and every member reads.
#include "server.h"
#include <raft.h>
#include <raft/uv.h>

#define CHECK(call) ((call) == 0 || (fprintf(stderr, "%s: %s %s\n", #call, raft.errmsg, io.errmsg), exit(1), 0))

typedef struct {
  uv_tcp_t socket;
  struct raft_apply request;
  char line[256];
  int length, is_waiting, has_ended;
} Client;

int count, elements[MAX_ELEMENTS];
static struct raft raft;
static struct raft_io io;

static int apply(struct raft_fsm *fsm, const struct raft_buffer *entry, void **result) {
  elements[count++] = (int)*(long *)entry->base;
  return 0;
}

static int take_snapshot(struct raft_fsm *fsm, struct raft_buffer **buffers, unsigned *buffer_count) {
  *buffer_count = 1;
  *buffers = raft_malloc(sizeof **buffers);
  **buffers = (struct raft_buffer){raft_malloc(sizeof elements), count * sizeof *elements};
  memcpy((*buffers)->base, elements, sizeof elements);
  return 0;
}

static int restore(struct raft_fsm *fsm, struct raft_buffer *snapshot) {
  memcpy(elements, snapshot->base, snapshot->len);
  count = snapshot->len / sizeof *elements;
  raft_free(snapshot->base);
  return 0;
}

static void send_line(Client *client, char *text) { uv_try_write((uv_stream_t *)client, &(uv_buf_t){text, strlen(text)}, 1); }

static void free_client(uv_handle_t *client) { free(client); }

static void on_applied(struct raft_apply *request, int status, void *result) {
  Client *client = request->data;
  client->is_waiting = 0;
  if (client->has_ended) uv_close((uv_handle_t *)client, free_client);
  else send_line(client, status == 0 ? "{}\n" : "{\"error\":\"unknown\"}\n");
}

static void add(Client *client, long element) {
  struct raft_buffer entry = {memcpy(raft_malloc(sizeof element), &element, sizeof element), sizeof element};
  client->request.data = client;
  client->is_waiting = raft_apply(&raft, &client->request, &entry, 1, on_applied) == 0;
  if (!client->is_waiting) send_line(client, "{\"error\":\"failed\"}\n");
}

static void send_elements(Client *client) {
  static char text[12 * MAX_ELEMENTS];
  int length = sprintf(text, "{\"value\":[");
  for (int i = 0; i < count; i++) length += sprintf(text + length, i == 0 ? "%d" : ",%d", elements[i]);
  strcpy(text + length, "]}\n");
  send_line(client, text);
}

static void offer_buffer(uv_handle_t *socket, size_t size, uv_buf_t *buffer) {
  Client *client = (Client *)socket;
  *buffer = uv_buf_init(client->line + client->length, sizeof client->line - client->length - 1);
}

static void on_read(uv_stream_t *socket, ssize_t size, const uv_buf_t *buffer) {
  Client *client = (Client *)socket;
  if (size < 0) {
    client->has_ended = 1;
    uv_read_stop(socket);
    if (!client->is_waiting) uv_close((uv_handle_t *)client, free_client);
    return;
  }
  client->line[client->length += size] = '\0';
  if (!strchr(client->line, '\n')) return;
  client->length = 0;
  const char *element = strstr(client->line, "\"element\":");
  if (element) add(client, atol(strchr(element, ':') + 1));
  else send_elements(client);
}

static void on_connection(uv_stream_t *listener, int status) {
  Client *client = calloc(1, sizeof *client);
  uv_tcp_init(listener->loop, &client->socket);
  uv_accept(listener, (uv_stream_t *)client);
  uv_read_start((uv_stream_t *)client, offer_buffer, on_read);
}

int main(int argc, char **argv) {
  signal(SIGPIPE, SIG_IGN);
  int id = atoi(argv[1]);
  uv_loop_t *loop = uv_default_loop();
  struct raft_uv_transport transport = {0};
  struct raft_fsm fsm = {.version = 1, .apply = apply, .snapshot = take_snapshot, .restore = restore};
  CHECK(raft_uv_tcp_init(&transport, loop));
  CHECK(raft_uv_init(&io, loop, ".", &transport));
  CHECK(raft_init(&raft, &io, &fsm, id, argv[3 + id]));
  struct raft_configuration members;
  raft_configuration_init(&members);
  for (int i = 4; i < argc; i++) CHECK(raft_configuration_add(&members, i - 3, argv[i], RAFT_VOTER));
  int status = raft_bootstrap(&raft, &members);
  CHECK(status == RAFT_CANTBOOTSTRAP ? 0 : status);
  raft_set_election_timeout(&raft, 300);
  raft_set_heartbeat_timeout(&raft, 50);
  raft_set_snapshot_threshold(&raft, 32);
  CHECK(raft_start(&raft));

  uv_tcp_t listener;
  struct sockaddr_in address;
  uv_ip4_addr(argv[2], atoi(argv[3]), &address);
  uv_tcp_init(loop, &listener);
  CHECK(uv_tcp_bind(&listener, (struct sockaddr *)&address, 0));
  CHECK(uv_listen((uv_stream_t *)&listener, 64, on_connection));
  return uv_run(loop, UV_RUN_DEFAULT);
}
