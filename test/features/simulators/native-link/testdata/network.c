// TCP and UDP within one machine, on free ports of localhost.
#include "probe.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

static union {
  struct sockaddr any;
  struct sockaddr_in v4;
  struct sockaddr_in6 v6;
} address;
static socklen_t length;
static int listener, client, server;
static char text[16];

static int bind_free_port(int family, int type) {
  if (family == AF_INET) address.v4 = (struct sockaddr_in){.sin_family = family, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  else address.v6 = (struct sockaddr_in6){.sin6_family = family, .sin6_addr = in6addr_loopback};
  length = sizeof address;
  int fd = socket(family, type, 0);
  if (bind(fd, &address.any, length) < 0) return -1;
  getsockname(fd, &address.any, &length);
  return fd;
}

static void connect_pair(void) {
  listener = bind_free_port(AF_INET, SOCK_STREAM);
  listen(listener, 8);
  client = socket(AF_INET, SOCK_STREAM, 0);
  CALL(connect, client, &address, length);
  server = TRY(accept, listener);
}

static int await(int fd, short events) {
  struct pollfd entry = {fd, events, 0};
  poll(&entry, 1, -1);
  return entry.revents;
}

static int option_of(int fd, int level, int name) {
  int value = -1;
  getsockopt(fd, level, name, &value, &(socklen_t){sizeof value});
  return value;
}

PROBE(tcp_half_close) {
  connect_pair();
  CALL(connect, client, &address, length);
  CALL(recvfrom, server, text, 4, MSG_DONTWAIT);
  CALL(write, client, "ab", 2);
  CALL(recvfrom, server, text, 1, MSG_PEEK);
  LATER(write(client, "cd", 2));
  CALL(recvfrom, server, text, 4, MSG_WAITALL);
  CALL(shutdown, client, SHUT_WR);
  CALL(read, server, text, 4);
  CALL(sendto, client, "x", 1, MSG_NOSIGNAL);
  CALL(write, server, "e", 1);
  close(server);
  CALL(read, client, text, 4);
  CALL(read, client, text, 4);
  SHOW_TEXT(text);
}

PROBE(tcp_refusal) {
  connect_pair();
  CALL(bind, socket(AF_INET, SOCK_STREAM, 0), &address, length);
  close(listener);
  CALL(connect, socket(AF_INET, SOCK_STREAM, 0), &address, length);
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  CALL(connect, fd, &address, length);
  SHOW(await(fd, POLLOUT));
  SHOW(option_of(fd, SOL_SOCKET, SO_ERROR));
  SHOW(option_of(fd, SOL_SOCKET, SO_ERROR));
  CALL(getpeername, fd, &address, &length);
}

PROBE(tcp_resets) {
  connect_pair();
  write(client, "unread", 6);
  await(server, POLLIN);
  close(server);
  CALL(read, client, text, 4);
  CALL(sendto, client, "x", 1, MSG_NOSIGNAL);

  connect_pair();
  setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(server);
  await(client, 0);
  CALL(sendto, client, "x", 1, MSG_NOSIGNAL);

  connect_pair();
  close(server);
  CALL(read, client, text, 4);
  CALL(write, client, "x", 1);
  await(client, 0);
  CALL(sendto, client, "x", 1, MSG_NOSIGNAL);
}

PROBE(tcp_unaccepted) {
  connect_pair();
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  CALL(connect, fd, &address, length);
  SHOW(await(fd, POLLOUT));
  await(listener, POLLIN);
  close(listener);
  await(fd, POLLIN);
  CALL(read, fd, text, 4);
}

PROBE(tcp_back_pressure) {
  static char block[1 << 16];
  connect_pair();
  long unread = 0;
  while (poll(&(struct pollfd){client, POLLOUT, 0}, 1, 20) == 1) unread += send(client, block, sizeof block, MSG_DONTWAIT);
  close(client);
  for (long count; (count = read(server, block, sizeof block)) > 0;) unread -= count;
  SHOW(unread);
}

PROBE(tcp_options) {
  connect_pair();
  CALL(setsockopt, client, IPPROTO_TCP, TCP_NODELAY, &(int){1}, 4);
  SHOW(option_of(client, IPPROTO_TCP, TCP_NODELAY));
  SHOW(option_of(client, SOL_SOCKET, SO_DOMAIN));
  CALL(setsockopt, client, IPPROTO_TCP, TCP_KEEPIDLE, &(int){0}, 4);
  CALL(setsockopt, client, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, 4);
  CALL(setsockopt, client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 5000}, sizeof(struct timeval));
  CALL(read, client, text, 4);
}

PROBE(tcp_ipv6) {
  listener = bind_free_port(AF_INET6, SOCK_STREAM);
  // Some containers have no IPv6.
  if (listener < 0) listener = bind_free_port(AF_INET, SOCK_STREAM);
  listen(listener, 1);
  client = socket(address.any.sa_family, SOCK_STREAM, 0);
  CALL(connect, client, &address, length);
  struct sockaddr_in6 peer;
  TRY(accept, listener, &peer, &length);
  getsockname(client, &address.any, &length);
  SHOW(memcmp(&peer, &address, length));
}

PROBE(udp) {
  server = bind_free_port(AF_INET, SOCK_DGRAM);
  client = socket(AF_INET, SOCK_DGRAM, 0);
  CALL(write, client, "x", 1);
  CALL(sendto, client, "abcdef", 6, 0, &address, length);
  CALL(recvfrom, server, text, 2, MSG_TRUNC);
  CALL(sendto, client, "", 0, 0, &address, length);
  CALL(recvfrom, server, text, 8, 0, &address, &length);
  CALL(recvfrom, server, text, 8, MSG_DONTWAIT);
  CALL(connect, server, &address, length);
  CALL(write, server, "z", 1);
  CALL(read, client, text, 8);
  SHOW_TEXT(text);
}

static void set_option(int fd, int name, int value) { setsockopt(fd, SOL_SOCKET, name, &value, sizeof value); }

static int socket_with(int type, int option) {
  int fd = socket(AF_INET, type, 0);
  if (option != 0) set_option(fd, option, 1);
  return fd;
}

// Leaves a free port in `address`.
static void find_free_port(int type) { close(bind_free_port(AF_INET, type)); }

static int bind_with(int type, int option) {
  int fd = socket_with(type, option);
  CALL(bind, fd, &address, length);
  return fd;
}

static int connect_new(int type) {
  int fd = socket(AF_INET, type, 0);
  connect(fd, &address.any, length);
  return fd;
}

static void connect_pair_with(int option) {
  find_free_port(SOCK_STREAM);
  listener = bind_with(SOCK_STREAM, option);
  listen(listener, 8);
  client = connect_new(SOCK_STREAM);
  server = accept(listener, NULL, NULL);
}

static void close_in_order(int first, int second) {
  close(first);
  await(second, POLLIN);
  close(second);
  usleep(20000);
}

PROBE(tcp_time_wait) {
  const int options[] = {0, SO_REUSEADDR, SO_REUSEPORT};
  for (int old = 0; old < 3; old++) {
    connect_pair_with(options[old]);
    close(listener);
    for (int next = 0; next < 3; next++) close(bind_with(SOCK_STREAM, options[next]));
    close_in_order(server, client);
    for (int next = 0; next < 3; next++) close(bind_with(SOCK_STREAM, options[next]));
    close(bind_with(SOCK_DGRAM, 0));
  }
  address.v4.sin_addr.s_addr = INADDR_ANY;
  bind_with(SOCK_STREAM, 0);

  connect_pair_with(0);
  close(listener);
  close_in_order(client, server);
  bind_with(SOCK_STREAM, 0);

  connect_pair_with(0);
  close(listener);
  setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(server);
  bind_with(SOCK_STREAM, 0);
}

PROBE(tcp_time_wait_of_client) {
  connect_pair_with(0);
  struct sockaddr_in target = address.v4;
  find_free_port(SOCK_STREAM);
  client = bind_with(SOCK_STREAM, 0);
  CALL(connect, client, &target, length);
  close_in_order(client, accept(listener, NULL, NULL));
  bind_with(SOCK_STREAM, 0);
}

PROBE(tcp_error_events) {
  for (int moves = 0; moves < 2; moves++) {
    connect_pair();
    if (moves) {
      dup2(server, 200);
      close(server);
      server = 200;
    }
    write(client, "ab", 2);
    setsockopt(client, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    close(client);
    await(server, 0);
    SHOW(await(server, POLLIN | POLLOUT | POLLRDHUP));
    CALL(read, server, text, 4);
    if (moves) SHOW(option_of(server, SOL_SOCKET, SO_ERROR));
    CALL(read, server, text, 4);
    SHOW(await(server, POLLIN));
  }
  connect_pair();
  close(server);
  CALL(read, client, text, 4);
  CALL(write, client, "x", 1);
  SHOW(await(client, 0));
  SHOW(option_of(client, SOL_SOCKET, SO_ERROR));
  SHOW(await(client, 0));
}

PROBE(tcp_listener_shutdown) {
  find_free_port(SOCK_STREAM);
  listener = bind_with(SOCK_STREAM | SOCK_NONBLOCK, SO_REUSEADDR);
  listen(listener, 8);
  CALL(accept, listener);
  client = connect_new(SOCK_STREAM);
  CALL(shutdown, listener, SHUT_RD);
  CALL(accept, listener);
  CALL(read, client, text, 4);
  CALL(connect, socket(AF_INET, SOCK_STREAM, 0), &address, length);
  CALL(listen, listener, 8);
  CALL(connect, socket(AF_INET, SOCK_STREAM, 0), &address, length);
  await(listener, POLLIN);
  TRY(accept, listener);
  fcntl(listener, F_SETFL, 0);
  LATER(shutdown(listener, SHUT_RDWR));
  CALL(accept, listener);
}

static int count_connected(const int *clients, int count) {
  int connected = 0;
  for (int i = 0; i < count; i++) connected += poll(&(struct pollfd){clients[i], POLLOUT, 0}, 1, 0);
  return connected;
}

PROBE(tcp_backlog) {
  int clients[5];
  listener = bind_free_port(AF_INET, SOCK_STREAM);
  listen(listener, 8);
  CALL(listen, listener, 2);
  for (int i = 0; i < 5; i++) clients[i] = connect_new(SOCK_STREAM | SOCK_NONBLOCK);
  usleep(100000);
  SHOW(count_connected(clients, 5));
  for (int i = 0; i < 5; i++) TRY(accept, listener);
  for (int i = 0; i < 5; i++) SHOW(await(clients[i], POLLOUT));
}

PROBE(tcp_buffer_sizes) {
  static char block[1 << 16];
  listener = bind_free_port(AF_INET, SOCK_STREAM);
  set_option(listener, SO_RCVBUF, 4096);
  listen(listener, 8);
  client = socket(AF_INET, SOCK_STREAM, 0);
  set_option(client, SO_SNDBUF, 1);
  CALL(connect, client, &address, length);
  server = accept(listener, NULL, NULL);
  SHOW(option_of(client, SOL_SOCKET, SO_SNDBUF));
  SHOW(option_of(server, SOL_SOCKET, SO_RCVBUF));
  long unread = 0;
  while (poll(&(struct pollfd){client, POLLOUT, 0}, 1, 100) == 1) unread += send(client, block, sizeof block, MSG_DONTWAIT);
  SHOW(unread >= 4096 && unread < (long)sizeof block);
  LATER(write(client, block, 20000));
  close(client);
  for (long count; (count = read(server, block, sizeof block)) > 0;) unread -= count;
  SHOW(unread);
}

static void send_datagrams(int fd, int count) {
  while (count-- > 0) send(fd, text, 10, 0);
  usleep(50000);
}

static int count_datagrams(int fd) {
  int count = 0;
  while (recv(fd, text, sizeof text, MSG_DONTWAIT) > 0) count++;
  return count;
}

PROBE(udp_receivers) {
  find_free_port(SOCK_DGRAM);
  int connected = bind_with(SOCK_DGRAM, SO_REUSEADDR), first = bind_with(SOCK_DGRAM, SO_REUSEADDR);
  int last = bind_with(SOCK_DGRAM, SO_REUSEADDR), peer = connect_new(SOCK_DGRAM), stranger = connect_new(SOCK_DGRAM);
  address.v4.sin_addr.s_addr = INADDR_ANY;
  int wildcard = bind_with(SOCK_DGRAM, SO_REUSEADDR);
  getsockname(peer, &address.any, &length);
  CALL(connect, connected, &address, length);
  send_datagrams(peer, 7);
  send_datagrams(stranger, 9);
  int size;
  CALL(ioctl, connected, FIONREAD, &size);
  SHOW(size);
  SHOW(count_datagrams(connected));
  SHOW(count_datagrams(first));
  SHOW(count_datagrams(last));
  SHOW(count_datagrams(wildcard));
}

static int await_refusal(int fd) {
  CALL(sendto, fd, "x", 1, 0, &address, length);
  struct pollfd watched = {fd, POLLIN};
  poll(&watched, 1, 50);
  return watched.revents;
}

PROBE(udp_closed_port) {
  find_free_port(SOCK_DGRAM);
  client = connect_new(SOCK_DGRAM);
  SHOW(await_refusal(client));
  CALL(recvfrom, client, text, 8, MSG_DONTWAIT);
  CALL(recvfrom, client, text, 8, MSG_DONTWAIT);
  SHOW(await_refusal(client));
  CALL(write, client, "x", 1);
  SHOW(await_refusal(client));
  SHOW(option_of(client, SOL_SOCKET, SO_ERROR));
  CALL(write, client, "x", 1);
  CALL(read, client, text, 8);
  SHOW(await_refusal(socket(AF_INET, SOCK_DGRAM, 0)));
  server = bind_with(SOCK_DGRAM, 0);
  SHOW(await_refusal(client));
  CALL(recvfrom, server, text, 8, 0, &address, &length);
  CALL(sendto, server, "yz", 2, 0, &address, length);
  CALL(read, client, text, 8);
}

PROBE(udp_shared_port) {
  find_free_port(SOCK_DGRAM);
  int first = bind_with(SOCK_DGRAM, SO_REUSEPORT), second = bind_with(SOCK_DGRAM, SO_REUSEPORT);
  for (int flow = 0; flow < 40; flow++) {
    client = connect_new(SOCK_DGRAM);
    for (int i = 0; i < 5; i++) send(client, text, 10, 0);
  }
  usleep(50000);
  int counts[] = {count_datagrams(first), count_datagrams(second)};
  SHOW(counts[0] + counts[1]);
  SHOW(counts[0] % 5 == 0 && counts[0] > 0 && counts[1] > 0);
}

PROBE(udp_buffer_size) {
  server = bind_free_port(AF_INET, SOCK_DGRAM);
  set_option(server, SO_RCVBUF, 4096);
  SHOW(option_of(server, SOL_SOCKET, SO_RCVBUF));
  client = connect_new(SOCK_DGRAM);
  for (int round = 0; round < 2; round++) {
    send_datagrams(client, 100);
    int count = count_datagrams(server);
    SHOW(count > 4 && count < 30);
  }
}
