// Gives the empty network namespace the machine's name and address, for programs that list their interfaces. No packet passes
// them.
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <net/route.h>
#include <sched.h>
#include <sys/ioctl.h>

#include "network/network.h"

#define NETMASK 0xffffff00U

static int inet_socket;
static bool has_ethernet;

typedef struct {
  struct nlmsghdr header;
  char body[256];
} NetlinkRequest;

// Returns the attribute, so that others can be nested in it.
static struct rtattr *add_attribute(NetlinkRequest *request, int type, const void *value, size_t size) {
  struct rtattr *attribute = (struct rtattr *)((char *)request + request->header.nlmsg_len);
  *attribute = (struct rtattr){RTA_LENGTH(size), type};
  memcpy(RTA_DATA(attribute), value, size);
  request->header.nlmsg_len += RTA_SPACE(size);
  return attribute;
}

// Creates a veth pair in the namespace of `netlink`, and moves its end `eth0` into the current one. See veth(4).
static void request_veth_pair(int netlink) {
  int pid = getpid();
  NetlinkRequest request = {{NLMSG_SPACE(sizeof(struct ifinfomsg)), RTM_NEWLINK, NLM_F_REQUEST | NLM_F_CREATE, 0, 0}, {0}};
  // If both ends had the same index, the kernel would take up to a second to notice the carrier. See linkwatch_urgent_event.
  struct ifinfomsg outer_end = {.ifi_index = 100, .ifi_flags = IFF_UP, .ifi_change = IFF_UP};
  memcpy(request.body, &outer_end, sizeof outer_end);
  enum { DEPTH = 3 };
  struct rtattr *nested[DEPTH];
  nested[0] = add_attribute(&request, IFLA_LINKINFO, "", 0);
  add_attribute(&request, IFLA_INFO_KIND, "veth", sizeof "veth");
  nested[1] = add_attribute(&request, IFLA_INFO_DATA, "", 0);
  nested[2] = add_attribute(&request, VETH_INFO_PEER, &(struct ifinfomsg){0}, sizeof(struct ifinfomsg));
  add_attribute(&request, IFLA_IFNAME, "eth0", sizeof "eth0");
  add_attribute(&request, IFLA_NET_NS_PID, &pid, sizeof pid);
  for (int i = 0; i < DEPTH; i++) nested[i]->rta_len = (char *)&request + request.header.nlmsg_len - (char *)nested[i];
  send(netlink, &request, request.header.nlmsg_len, 0);
}

// IPv6 would configure the interface and send packets, in real time.
static void enter_network_namespace(void) {
  require(unshare(CLONE_NEWNET), "namespaces", "unshare");
  write_file("/proc/sys/net/ipv6/conf/default/disable_ipv6", "1");
}

static void start_loopback(void) {
  inet_socket = MUST(socket(AF_INET, SOCK_DGRAM, 0));
  MUST(ioctl(inet_socket, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo", .ifr_flags = IFF_UP}));
  // The default would drop the eleventh unread datagram.
  write_file("/proc/sys/net/unix/max_dgram_qlen", "256");
}

void create_interfaces(void) {
  // The other end of eth0 is in a namespace of its own, which this socket keeps.
  enter_network_namespace();
  int netlink = MUST(socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE));
  enter_network_namespace();
  request_veth_pair(netlink);
  start_loopback();
  struct ifreq ethernet = {.ifr_name = "eth0", .ifr_flags = IFF_UP | IFF_MULTICAST};
  has_ethernet = ioctl(inet_socket, SIOCSIFFLAGS, &ethernet) == 0;
  // The kernel notices the carrier asynchronously.
  while (has_ethernet && MUST(ioctl(inet_socket, SIOCGIFFLAGS, &ethernet)) == 0 && !(ethernet.ifr_flags & IFF_RUNNING))
    usleep(100);
}

static struct sockaddr to_socket_address(in_addr_t host) {
  struct sockaddr address;
  memcpy(&address, &(struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {host}}, sizeof address);
  return address;
}

// The address replaces that of the previous incarnation, and 0 only removes that.
static void configure_ethernet(in_addr_t host) {
  struct ifreq hardware = {.ifr_name = "eth0", .ifr_hwaddr = {ARPHRD_ETHER, {2}}};
  memcpy(hardware.ifr_hwaddr.sa_data + 2, &host, sizeof host);
  MUST(ioctl(inet_socket, SIOCSIFHWADDR, &hardware));
  MUST(ioctl(inet_socket, SIOCSIFADDR, &(struct ifreq){.ifr_name = "eth0", .ifr_addr = to_socket_address(host)}));
  if (host == INADDR_ANY) return;
  MUST(ioctl(inet_socket, SIOCSIFNETMASK, &(struct ifreq){.ifr_name = "eth0", .ifr_netmask = to_socket_address(htonl(NETMASK))}));
  struct rtentry route = {.rt_dst = to_socket_address(INADDR_ANY),
                          .rt_gateway = to_socket_address((host & htonl(NETMASK)) | htonl(1)),
                          .rt_flags = RTF_UP | RTF_GATEWAY};
  // The route is still there if the address is the same.
  ioctl(inet_socket, SIOCADDRT, &route);
}

// This is for a machine without eth0. Taking the alias down removes the address of the previous incarnation.
static void configure_alias(in_addr_t host) {
  ioctl(inet_socket, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo:0"});
  if (host != INADDR_ANY)
    MUST(ioctl(inet_socket, SIOCSIFADDR, &(struct ifreq){.ifr_name = "lo:0", .ifr_addr = to_socket_address(host)}));
}

void start_network(void) {
  MUST(sethostname(settings.hostname, MIN(strlen(settings.hostname), HOST_NAME_MAX)));
  own_address = parse_address(settings.address, "0");
  in_addr_t host = is_loopback(own_address) ? INADDR_ANY : own_address.host.s6_addr32[3];
  if (has_ethernet) configure_ethernet(host);
  else configure_alias(host);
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
