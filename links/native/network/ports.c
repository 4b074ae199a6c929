// Which socket has which port. A bound socket gets an abstract name, which the kernel frees when the program closes it.
#include <sys/un.h>

#include "network/network.h"

enum { FIRST_FREE_PORT = 32768, FREE_PORT_COUNT = 28232 };

// The latest comes first.
static Socket *bound_sockets;
static Socket *port_holders;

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

int reuse_bits_of(const Socket *socket) {
  return have_option(socket, socket, SO_REUSEADDR) | have_option(socket, socket, SO_REUSEPORT) << 1;
}

void hold_port(Socket *connection) {
  connection->next_holder = port_holders;
  port_holders = connection;
}

// A connection shares its port only if both it and the new socket allow that.
static bool is_blocked_by(const Socket *socket, Address address, Address held, int reuse_bits) {
  return covers(socket, address, held) && !(reuse_bits_of(socket) & reuse_bits);
}

static bool is_held_by_own_connection(const Socket *socket, Address address) {
  move_stream_bytes();
  for (Socket **link = &port_holders; *link;) {
    const Socket *holder = *link;
    if (!is_stream_open(holder) && holder->time_wait_ends <= shared->now) *link = holder->next_holder;
    else if (is_blocked_by(socket, address, holder->local, reuse_bits_of(holder))) return true;
    else link = &(*link)->next_holder;
  }
  return false;
}

static bool is_held_by_earlier_incarnation(const Socket *socket, Address address) {
  char question[32];
  snprintf(question, sizeof question, "port %d", address.port);
  for (char *rest = ask_simulator(question)->payload; *rest != '\0';) {
    Address held = parse_address(strsep(&rest, " "), "0");
    held.port = address.port;
    if (is_blocked_by(socket, address, held, (int)parse_number(strsep(&rest, "\n")))) return true;
  }
  return false;
}

static bool is_port_held(const Socket *socket, Address address) {
  if (socket->type != SOCK_STREAM) return false;
  return is_held_by_own_connection(socket, address) || is_held_by_earlier_incarnation(socket, address);
}

long claim_port(Socket *socket, int fd, Address address) {
  if (address.port != 0 && (is_port_taken(socket, address) || is_port_held(socket, address))) return -EADDRINUSE;
  socket->has_chosen_port = address.port != 0;
  if (address.port == 0) address.port = choose_free_port(socket, address);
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

// Linux prefers a connected socket, then one that is bound to the address, and then one that is only for IPv4.
static int rank_receiver(const Socket *socket) {
  return 4 * (socket->state == CONNECTED) + 2 * !is_wildcard(socket->local) + (socket->family == AF_INET);
}

static uint64_t hash_flow(const Socket *socket, Address from) {
  return hash_bytes(settings.seed + socket->id, &from, sizeof from);
}

// Of equal sockets, the one that was bound last gets everything, unless they share the senders through SO_REUSEPORT.
static bool is_better_receiver(const Socket *older, const Socket *newer, Address from) {
  if (rank_receiver(older) != rank_receiver(newer)) return rank_receiver(older) > rank_receiver(newer);
  return have_option(older, newer, SO_REUSEPORT) && hash_flow(older, from) > hash_flow(newer, from);
}

Socket *find_receiver(int type, Address from, Address to) {
  forget_closed_sockets(to.port);
  Socket *chosen = nullptr;
  for (Socket *socket = bound_sockets; socket; socket = socket->next_bound) {
    if (socket->type != type || !covers(socket, socket->local, to) || !takes_input_from(socket, from)) continue;
    if (!chosen || is_better_receiver(socket, chosen, from)) chosen = socket;
  }
  return chosen;
}
