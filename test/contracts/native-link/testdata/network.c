// TCP and UDP within one machine, on free ports of localhost.
#include "probe.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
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
