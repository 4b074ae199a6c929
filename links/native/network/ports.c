// Which socket has which port. A bound socket gets an abstract name, which the kernel frees when the program closes it.
#include <sys/un.h>

#include "network/network.h"

enum { FIRST_FREE_PORT = 32768, FREE_PORT_COUNT = 28232 };

static Socket *bound_sockets;

static struct sockaddr_un name_of_socket(long id) {
  struct sockaddr_un name = {.sun_family = AF_UNIX};
  snprintf(name.sun_path + 1, sizeof name.sun_path - 1, "touchstone-%ld", id);
  return name;
}

int bind_to_name(int fd, long id) {
  struct sockaddr_un name = name_of_socket(id);
  return bind(fd, (struct sockaddr *)&name, sizeof name);
}

int connect_to_name(int fd, long id) {
  struct sockaddr_un name = name_of_socket(id);
  return connect(fd, (struct sockaddr *)&name, sizeof name);
}

static bool is_closed(const Socket *bound) {
  SCOPED_FD probe = MUST(socket(AF_UNIX, bound->type, 0));
  return bind_to_name(probe, bound->id) == 0;
}

static void forget_closed_sockets(int port) {
  for (Socket **link = &bound_sockets; *link;) {
    if ((*link)->local.port == port && is_closed(*link)) *link = (*link)->next_bound;
    else link = &(*link)->next_bound;
  }
}

// Whether a socket that is bound to `bound` receives what is sent to `to`.
static bool covers(const Socket *socket, Address bound, Address to) {
  if (bound.port != to.port) return false;
  if (!is_wildcard(bound)) return is_same_host(bound, to);
  if (is_ipv4(bound)) return is_ipv4(to);
  return !is_ipv4(to) || !integer_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0);
}

static bool have_option(const Socket *a, const Socket *b, int name) {
  return integer_option(a, SOL_SOCKET, name, 0) && integer_option(b, SOL_SOCKET, name, 0);
}

bool is_port_taken(const Socket *socket, Address address) {
  forget_closed_sockets(address.port);
  for (const Socket *other = bound_sockets; other; other = other->next_bound) {
    if (other == socket || other->type != socket->type) continue;
    if (!covers(other, other->local, address) && !covers(socket, address, other->local)) continue;
    if (have_option(socket, other, SO_REUSEPORT)) continue;
    if (other->state == LISTENING || !have_option(socket, other, SO_REUSEADDR)) return true;
  }
  return false;
}

int choose_free_port(const Socket *socket, Address address) {
  static long count;
  do address.port = FIRST_FREE_PORT + (int)((settings.seed + count++) % FREE_PORT_COUNT);
  while (is_port_taken(socket, address));
  return address.port;
}

long claim_port(Socket *socket, int fd, Address address) {
  if (address.port == 0) address.port = choose_free_port(socket, address);
  else if (is_port_taken(socket, address)) return -EADDRINUSE;
  MUST(bind_to_name(fd, socket->id));
  socket->local = address;
  socket->next_bound = bound_sockets;
  bound_sockets = socket;
  if (socket->type == SOCK_DGRAM) send_frame("listen udp %s", format_address(address).text);
  return 0;
}

static bool takes_input_from(const Socket *socket, Address from) {
  if (socket->type == SOCK_STREAM) return socket->state == LISTENING;
  return socket->state != CONNECTED || (is_same_host(socket->peer, from) && socket->peer.port == from.port);
}

Socket *find_receiver(int type, Address from, Address to) {
  forget_closed_sockets(to.port);
  Socket *chosen = NULL;
  long count = 0;
  for (Socket *socket = bound_sockets; socket; socket = socket->next_bound)
    if (socket->type == type && covers(socket, socket->local, to) && takes_input_from(socket, from) && choose(++count) == 0)
      chosen = socket;
  return chosen;
}
