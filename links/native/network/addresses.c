// Converts addresses between the program's structures, frames and one form for both families.
#include <arpa/inet.h>

#include "network/network.h"

Address own_address;

typedef union {
  struct sockaddr_in v4;
  struct sockaddr_in6 v6;
} RawAddress;

static Address from_ipv4(in_addr_t host, int port) { return (Address){{.s6_addr32 = {0, 0, htonl(0xffff), host}}, port}; }

static in_addr_t ipv4_of(Address address) { return address.host.s6_addr32[3]; }

bool is_ipv4(Address address) { return IN6_IS_ADDR_V4MAPPED(&address.host); }

bool is_wildcard(Address address) {
  return is_ipv4(address) ? ipv4_of(address) == INADDR_ANY : IN6_IS_ADDR_UNSPECIFIED(&address.host);
}

bool is_loopback(Address address) {
  return is_ipv4(address) ? ntohl(ipv4_of(address)) >> 24 == IN_LOOPBACKNET : IN6_IS_ADDR_LOOPBACK(&address.host);
}

bool is_same_host(Address a, Address b) { return IN6_ARE_ADDR_EQUAL(&a.host, &b.host); }

Address route(const Socket *socket, Address *peer) {
  struct in6_addr loopback = is_ipv4(*peer) ? from_ipv4(htonl(INADDR_LOOPBACK), 0).host : in6addr_loopback;
  if (is_wildcard(*peer)) peer->host = loopback;
  if (!is_wildcard(socket->local)) return socket->local;
  return (Address){is_loopback(*peer) ? loopback : own_address.host, socket->local.port};
}

Address parse_address(const char *host, const char *port) {
  Address address = from_ipv4(inet_addr(host), (int)parse_number(port));
  if (strchr(host, ':')) inet_pton(AF_INET6, host, &address.host);
  return address;
}

AddressText format_address(Address address) {
  char host[INET6_ADDRSTRLEN];
  if (is_ipv4(address)) inet_ntop(AF_INET, &address.host.s6_addr32[3], host, sizeof host);
  else inet_ntop(AF_INET6, &address.host, host, sizeof host);
  AddressText result;
  snprintf(result.text, sizeof result.text, "%s %hu", host, (unsigned short)address.port);
  return result;
}

long read_address(const Thread *thread, const Socket *socket, long at, long length, Address *address) {
  RawAddress raw = {.v6 = {0}};
  if ((int)length < (int)sizeof raw.v4) return -EINVAL;
  if (!read_memory(thread, at, &raw, MIN((int)length, (int)sizeof raw))) return -EFAULT;
  bool is_v4 = raw.v4.sin_family == AF_INET;
  // A UDP socket of either family takes IPv4 addresses.
  if (raw.v4.sin_family != socket->family && !(is_v4 && socket->type == SOCK_DGRAM)) return -EAFNOSUPPORT;
  int port = ntohs(raw.v4.sin_port);
  *address = is_v4 ? from_ipv4(raw.v4.sin_addr.s_addr, port) : (Address){raw.v6.sin6_addr, port};
  return 0;
}

bool write_address(const Thread *thread, const Socket *socket, const Address *address, long at, long length_at) {
  RawAddress raw = {.v6 = {.sin6_family = socket->family, .sin6_port = htons(address->port)}};
  if (socket->family == AF_INET) raw.v4.sin_addr.s_addr = ipv4_of(*address);
  else raw.v6.sin6_addr = address->host;
  socklen_t length = socket->family == AF_INET ? sizeof raw.v4 : sizeof raw.v6;
  socklen_t room;
  return READ(thread, length_at, room) && write_memory(thread, at, &raw, MIN(room, length)) && WRITE(thread, length_at, length);
}

void write_message_header(const Thread *thread, const Transfer *transfer, const Socket *socket, const Address *sender,
                          int flags) {
  socklen_t no_address = 0;
  size_t no_control = 0;
  if (transfer->address != 0 && sender) write_address(thread, socket, sender, transfer->address, transfer->address_length_at);
  else if (transfer->address != 0) WRITE(thread, transfer->address_length_at, no_address);
  if (transfer->header == 0) return;
  WRITE(thread, transfer->header + offsetof(struct msghdr, msg_controllen), no_control);
  WRITE(thread, transfer->header + offsetof(struct msghdr, msg_flags), flags);
}
