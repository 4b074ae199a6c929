// Gives the empty network namespace the machine's name and address, for programs that list their interfaces.
#include <net/if.h>
#include <sys/ioctl.h>

#include "network/network.h"

static int inet_socket;

void start_network(void) {
  MUST(sethostname(settings.hostname, MIN(strlen(settings.hostname), HOST_NAME_MAX)));
  own_address = parse_address(settings.address, "0");
  inet_socket = MUST(socket(AF_INET, SOCK_DGRAM, 0));
  MUST(ioctl(inet_socket, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo", .ifr_flags = IFF_UP}));
  // Taking an alias down removes the address of the previous incarnation.
  struct ifreq alias = {.ifr_name = "lo:0"};
  ioctl(inet_socket, SIOCSIFFLAGS, &alias);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {own_address.host.s6_addr32[3]}};
  memcpy(&alias.ifr_addr, &address, sizeof address);
  if (!is_loopback(own_address)) MUST(ioctl(inet_socket, SIOCSIFADDR, &alias));
  // The default would drop the eleventh unread datagram.
  write_file("/proc/sys/net/unix/max_dgram_qlen", "256");
  start_streams();
}

// A Unix socket can answer the other queries.
Outcome query_interface(Thread *thread, const long *args) {
  unsigned request = args[1];
  if (request != SIOCGIFADDR && request != SIOCGIFNETMASK && request != SIOCGIFBRDADDR && request != SIOCGIFDSTADDR) return RUN;
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct ifreq query;
  if (!socket_of(fd) || !READ(thread, args[2], query)) return RUN;
  return ioctl(inet_socket, request, &query) < 0 ? finish_like(thread, -1) : FINISH_WITH(thread, args[2], query);
}
