// Socket options. A real socket that is never connected checks them and supplies their defaults.
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include "network/network.h"

static SocketOption *find_option(const Socket *socket, int level, int name) {
  for (int i = 0; i < socket->option_count; i++)
    if (socket->options[i].level == level && socket->options[i].name == name) return &socket->options[i];
  return nullptr;
}

const void *find_option_value(const Socket *socket, int level, int name) {
  const SocketOption *option = find_option(socket, level, name);
  return option ? option->value : nullptr;
}

int integer_option(const Socket *socket, int level, int name, int otherwise) {
  const int *value = find_option_value(socket, level, name);
  return value ? *value : otherwise;
}

long buffer_size(const Socket *socket, int name, long otherwise) {
  enum { MIN_SEND_BUFFER = 4608, MIN_RECEIVE_BUFFER = 2304 };
  const unsigned *size = find_option_value(socket, SOL_SOCKET, name);
  if (!size) return otherwise;
  long least = name == SO_SNDBUF ? MIN_SEND_BUFFER : MIN_RECEIVE_BUFFER;
  return MAX(2L * MIN(*size, SYSTEM_BUFFER_SIZE), least);
}

void set_send_buffer(int fd, long size) { setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){(int)size / 2}, sizeof(int)); }

static bool is_buffer_size(int level, int name) { return level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF); }

// The values for TCP are those of tcp(7).
static long default_buffer_size(const Socket *socket, int name) {
  if (socket->type == SOCK_DGRAM) return SYSTEM_BUFFER_SIZE;
  return name == SO_SNDBUF ? 16 << 10 : 128 << 10;
}

static void store_option(Socket *socket, const SocketOption *option) {
  SocketOption *place = find_option(socket, option->level, option->name);
  if (!place) {
    socket->options = resize(socket->options, (socket->option_count + 1) * sizeof *option);
    place = &socket->options[socket->option_count++];
  }
  *place = *option;
}

void copy_options(Socket *to, const Socket *from) {
  for (int i = 0; i < from->option_count; i++) store_option(to, &from->options[i]);
}

static int set_option_on(int fd, const SocketOption *option) {
  return setsockopt(fd, option->level, option->name, option->value, option->size);
}

static bool is_call_timeout(const SocketOption *option) {
  return option->level == SOL_SOCKET && (option->name == SO_RCVTIMEO || option->name == SO_SNDTIMEO);
}

void apply_options(const Socket *socket, int fd) {
  set_send_buffer(fd, buffer_size(socket, SO_SNDBUF, STREAM_BUFFER_SIZE));
  for (int i = 0; i < socket->option_count; i++)
    if (is_call_timeout(&socket->options[i])) set_option_on(fd, &socket->options[i]);
}

// The defaults are those of tcp(7).
void report_timeouts(const Socket *socket) {
  if (socket->far_end < 0) return;
  int syn_retries = integer_option(socket, IPPROTO_TCP, TCP_SYNCNT, 0);
  if (syn_retries == 0 && !find_option(socket, SOL_SOCKET, SO_KEEPALIVE) && !find_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT))
    return;
  int idle = integer_option(socket, SOL_SOCKET, SO_KEEPALIVE, 0) ? integer_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, 7200) : 0;
  send_frame("timeouts %ld %d %d %d %d %d", socket->id, idle, integer_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, 75),
             integer_option(socket, IPPROTO_TCP, TCP_KEEPCNT, 9), integer_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, 0),
             syn_retries);
}

static bool joins_multicast_group(int level, int name) {
  if (level == IPPROTO_IP) return name == IP_ADD_MEMBERSHIP || name == IP_ADD_SOURCE_MEMBERSHIP || name == MCAST_JOIN_GROUP;
  return level == IPPROTO_IPV6 && (name == IPV6_JOIN_GROUP || name == MCAST_JOIN_GROUP);
}

// Programs try these optimizations, and do without them on kernels that lack them.
static bool is_offload(int level, int name) {
  if (level == SOL_SOCKET) return name == SO_ZEROCOPY;
  if (level == IPPROTO_TCP) return name == TCP_ULP || name == TCP_INQ;
  return level == IPPROTO_UDP;
}

static int open_real_socket(const Socket *simulated) { return MUST(socket(simulated->family, simulated->type, 0)); }

// Has Linux validate an option. A real socket is slow to create, and programs set the same options on every connection.
static bool is_valid_option(const Socket *simulated, const SocketOption *option) {
  static uint64_t valid[64];
  static int valid_count;
  uint64_t hash = hash_bytes((uint64_t)simulated->family << 8 | simulated->type, option, sizeof *option);
  for (int i = 0; i < valid_count; i++)
    if (valid[i] == hash) return true;
  SCOPED_FD real = open_real_socket(simulated);
  if (set_option_on(real, option) < 0) return false;
  if (valid_count < COUNT_OF(valid)) valid[valid_count++] = hash;
  return true;
}

Outcome set_socket_option(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  Socket *socket = socket_of(fd);
  if (!socket) return RUN;
  SocketOption option = {.level = (int)args[1], .name = (int)args[2], .size = args[4]};
  if (option.size > sizeof option.value || joins_multicast_group(option.level, option.name)) refuse_variant(thread, option.name);
  if (is_offload(option.level, option.name)) return finish(thread, -ENOPROTOOPT);
  if (!read_memory(thread, args[3], option.value, option.size)) return finish(thread, -EFAULT);
  bool is_valid = is_call_timeout(&option) ? set_option_on(fd, &option) >= 0 : is_valid_option(socket, &option);
  if (!is_valid) return finish_like(thread, -1);
  store_option(socket, &option);
  report_timeouts(socket);
  prepare_to_linger(thread, socket);
  if (is_buffer_size(option.level, option.name)) {
    // A larger buffer would make a socket writable before it is connected.
    if (socket->state != CONNECTING) apply_options(socket, fd);
    resize_stream(socket);
  }
  return finish(thread, 0);
}

// A reset after a FIN has the error EPIPE, which reads do not report.
static int take_pending_error(Socket *socket, int fd) {
  bool has_error = poll_events(fd, 0) & POLLERR;
  int error = take_socket_error(socket, fd);
  return error == 0 && has_error ? EPIPE : error;
}

Outcome get_socket_option(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  Socket *socket = socket_of(fd);
  int level = (int)args[1];
  int name = (int)args[2];
  socklen_t size;
  if (!socket || !READ(thread, args[4], size) || (level == SOL_SOCKET && name == SO_ACCEPTCONN)) return RUN;
  if (is_offload(level, name)) return finish(thread, -ENOPROTOOPT);
  union {
    int number;
    struct tcp_info info;
  } value = {.info = {0}};
  size = MIN(size, sizeof value);
  // Some event loops ask for the error before every read, and a real socket is slow to create.
  bool is_error = level == SOL_SOCKET && name == SO_ERROR;
  if (is_error && size == sizeof value.number) {
    value.number = take_pending_error(socket, fd);
    return FINISH_WITH(thread, args[3], value.number);
  }
  SCOPED_FD real = open_real_socket(socket);
  const SocketOption *option = find_option(socket, level, name);
  if (option) set_option_on(real, option);
  if (getsockopt(real, level, name, &value, &size) < 0) return finish_like(thread, -1);
  if (is_error) value.number = take_pending_error(socket, fd);
  if (is_buffer_size(level, name)) value.number = (int)buffer_size(socket, name, default_buffer_size(socket, name));
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    int open_state = socket->has_received_fin ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
    value.info = (struct tcp_info){.tcpi_state = socket->state == CONNECTED ? open_state : TCP_CLOSE};
  }
  return write_memory(thread, args[3], &value, size) ? FINISH_WITH(thread, args[4], size) : finish(thread, -EFAULT);
}
