// The calls that create, bind, connect and accept sockets. Unix and netlink sockets are the kernel's own.
#include <linux/netlink.h>
#include <sys/statvfs.h>
#include <sys/un.h>

#include "network/network.h"

enum { TYPE_BITS = 0xf };

Socket *create_socket_state(long id, int family, int type) {
  Socket *socket = allocate(sizeof *socket);
  *socket = (Socket){.id = id, .family = family, .type = type, .descriptor = -1, .far_end = -1};
  socket->local = parse_address(family == AF_INET ? "0.0.0.0" : "::", "0");
  return socket;
}

Socket *socket_of(int fd) {
  struct stat status;
  const Inode *inode = identify(fd, &status);
  return inode ? inode->socket : nullptr;
}

static int borrow_socket_as(const Socket *socket, int number) {
  FOR_EACH_THREAD(thread) {
    int fd = thread->tid == thread->process->pid ? borrow_descriptor(thread, number) : -1;
    struct stat status;
    if (fd < 0) continue;
    if (fstat(fd, &status) == 0 && S_ISSOCK(status.st_mode) && socket_of(fd) == socket) return fd;
    close(fd);
  }
  return -1;
}

int borrow_socket(const Socket *socket) {
  if (socket->descriptor < 0) return -1;
  int fd = borrow_socket_as(socket, socket->descriptor);
  // The program has moved it to another number.
  for (int number = 0; fd < 0 && number < MAX_DESCRIPTORS; number++) fd = borrow_socket_as(socket, number);
  return fd;
}

static void attach_socket(const Thread *thread, long fd, Socket *socket) {
  socket->descriptor = (int)fd;
  struct stat status;
  SCOPED_FD copy = MUST(borrow_descriptor(thread, fd));
  identify_anew(copy, &status)->socket = socket;
  apply_options(socket, copy);
}

static long next_socket_id(void) {
  static long last;
  last += 2;
  return last;
}

int take_socket_error(Socket *socket, int fd) {
  // This clears the error of the Unix socket, which causes POLLERR.
  int error;
  getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
  error = socket->error;
  socket->error = 0;
  return error;
}

Outcome create_socket(Thread *thread, const long *args) {
  int family = (int)args[0];
  int type = (int)args[1] & TYPE_BITS;
  int protocol = (int)args[2];
  if (family == AF_UNIX || (family == AF_NETLINK && protocol == NETLINK_ROUTE)) return RUN;
  if (family != AF_INET && family != AF_INET6) refuse_variant(thread, family);
  if (type != SOCK_STREAM && type != SOCK_DGRAM) refuse_variant(thread, type);
  // Go tries multipath TCP first, which many kernels lack.
  if (protocol != 0 && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) return finish(thread, -EPROTONOSUPPORT);
  SCOPED_FD real = socket(family, type, 0);
  if (real < 0) return finish_like(thread, real);
  long fd = perform_instead(thread, (Syscall){SYS_socket, {AF_UNIX, args[1]}});
  if (fd >= 0) attach_socket(thread, fd, create_socket_state(next_socket_id(), family, type));
  return DONE;
}

bool read_socket_path(const Thread *thread, long address, long length, char path[PATH_MAX]) {
  struct sockaddr_un name = {0};
  if (!read_memory(thread, address, &name, MIN((unsigned)length, sizeof name))) return false;
  if (name.sun_family != AF_UNIX || name.sun_path[0] == '\0') return false;
  int start = name.sun_path[0] == '/' ? 0 : snprintf(path, PATH_MAX, "/proc/%d/cwd/", thread->tid);
  snprintf(path + start, PATH_MAX - start, "%.*s", (int)sizeof name.sun_path, name.sun_path);
  if (settings.reports_lookups) report_lookup(path, FINDS);
  return true;
}

void refuse_outside_socket(const Thread *thread, long address, long length) {
  char path[PATH_MAX];
  struct statvfs mount;
  if (read_socket_path(thread, address, length, path) && statvfs(path, &mount) == 0 && mount.f_flag & ST_RDONLY)
    refuse("outside-socket", "%s", path);
}

Outcome bind_socket(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  Socket *socket = socket_of(fd);
  if (!socket) {
    char path[PATH_MAX];
    if (!read_socket_path(thread, args[1], args[2], path)) return RUN;
    perform_change(thread, path);
    return DONE;
  }
  Address address;
  long error = read_address(thread, socket, args[1], args[2], &address);
  if (error < 0) return finish(thread, error);
  if (!is_wildcard(address) && !is_loopback(address) && !is_same_host(address, own_address))
    return finish(thread, -EADDRNOTAVAIL);
  return finish(thread, socket->local.port != 0 ? -EINVAL : claim_port(socket, fd, address));
}

bool binds_any_loopback_port(const Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  const Socket *socket = socket_of(fd);
  Address address;
  if (!socket || read_address(thread, socket, args[1], args[2], &address) < 0) return false;
  return socket->type == SOCK_STREAM && address.port == 0 && is_loopback(address);
}

void restore_socket(const Thread *thread, long fd, int family, int type) {
  attach_socket(thread, fd, create_socket_state(next_socket_id(), family, type & TYPE_BITS));
}

void restore_binding(const Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  Address address;
  read_address(thread, socket_of(fd), args[1], args[2], &address);
  claim_port(socket_of(fd), fd, address);
}

// A TCP socket can be used again after a refusal or shutdown, but a Unix socket cannot. The program gets a new one
// under the same number.
static Socket *renew_socket(Thread *thread, int fd, const Socket *old) {
  long number = (int)thread->call.args[0];
  long flags = perform_instead(thread, (Syscall){SYS_fcntl, {number, F_GETFD}}) & FD_CLOEXEC ? O_CLOEXEC : 0;
  long fresh = perform_instead(thread, (Syscall){SYS_socket, {AF_UNIX, SOCK_STREAM | (is_blocking(fd) ? 0 : SOCK_NONBLOCK)}});
  perform_instead(thread, (Syscall){SYS_dup3, {fresh, number, flags}});
  perform_instead(thread, (Syscall){SYS_close, {fresh}});
  Socket *socket = create_socket_state(next_socket_id(), old->family, SOCK_STREAM);
  copy_options(socket, old);
  attach_socket(thread, number, socket);
  return socket;
}

// `shutdown` does not stop a thread, so the link notices only at the listener's next call.
static void stop_listening(Socket *listener) {
  listener->state = UNCONNECTED;
  for (; listener->next_waiting; listener->next_waiting = listener->next_waiting->next_waiting)
    if (listener->next_waiting->far_end >= 0) reset_stream(listener->next_waiting);
}

static long start_listening(Socket *socket, int fd, unsigned backlog) {
  if (socket->state != UNCONNECTED && socket->state != LISTENING) return -EINVAL;
  if (socket->local.port == 0) claim_port(socket, fd, socket->local);
  if (socket->state != LISTENING && is_port_taken(socket, socket->local)) return -EADDRINUSE;
  MUST(listen(fd, SOMAXCONN));
  socket->state = LISTENING;
  socket->backlog = MIN(backlog, SOMAXCONN);
  send_frame("listen tcp %s %ld %d", format_address(socket->local).text, socket->backlog, reuse_bits_of(socket));
  return 0;
}

static long listen_again(Thread *thread, int fd, Socket *old) {
  Address local = old->local;
  stop_listening(old);
  old->local.port = 0;
  Socket *socket = renew_socket(thread, fd, old);
  SCOPED_FD fresh = MUST(borrow_descriptor(thread, socket->descriptor));
  long error = claim_port(socket, fresh, local);
  return error < 0 ? error : start_listening(socket, fresh, thread->call.args[1]);
}

Outcome listen_on_socket(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  Socket *socket = socket_of(fd);
  // With the longest backlog, connecting to a Unix socket does not block.
  if (!socket) return finish(thread, perform_instead(thread, with_argument(thread, 1, SOMAXCONN)));
  if (socket->type != SOCK_STREAM) return finish(thread, -EOPNOTSUPP);
  bool is_shut_down = socket->state < CONNECTING && poll_events(fd, POLLRDHUP) & POLLRDHUP;
  return finish(thread, is_shut_down ? listen_again(thread, fd, socket) : start_listening(socket, fd, args[1]));
}

static Outcome await_connection(Thread *thread, int fd, Socket *socket) {
  if (socket->state == CONNECTING) {
    if (!is_blocking(fd)) return finish(thread, -EALREADY);
    Outcome outcome = park_on_descriptor(thread, fd, POLLOUT);
    return outcome == DONE && shared->now >= thread->progress.deadline ? finish(thread, -EINPROGRESS) : outcome;
  }
  if (socket->state == REFUSED) {
    int error = take_socket_error(socket, fd);
    renew_socket(thread, fd, socket);
    return finish(thread, error != 0 ? -error : -ECONNABORTED);
  }
  if (socket->state == LISTENING || socket->is_connect_reported) return finish(thread, -EISCONN);
  socket->is_connect_reported = true;
  return finish(thread, 0);
}

Outcome connect_socket(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  Socket *socket = socket_of(fd);
  if (!socket) {
    refuse_outside_socket(thread, args[1], args[2]);
    return RUN;
  }
  if (socket->type == SOCK_STREAM && socket->state != UNCONNECTED) return await_connection(thread, fd, socket);
  sa_family_t family;
  if (READ(thread, args[1], family) && family == AF_UNSPEC) {
    socket->state = UNCONNECTED;
    return finish(thread, 0);
  }
  long error = read_address(thread, socket, args[1], args[2], &socket->peer);
  if (error < 0) return finish(thread, error);
  Address local = route(socket, &socket->peer);
  if (!is_ipv4(socket->peer) && !is_loopback(socket->peer)) return finish(thread, -ENETUNREACH);
  if (socket->type == SOCK_DGRAM) {
    socket->state = CONNECTED;
    return finish(thread, local.port == 0 ? claim_port(socket, fd, socket->local) : 0);
  }
  if (local.port == 0) local.port = choose_free_port(socket, local);
  socket->local = local;
  open_stream(socket, fd);
  return is_blocking(fd) ? await_connection(thread, fd, socket) : finish(thread, -EINPROGRESS);
}

static bool is_listening(int fd) {
  int value = 0;
  getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &value, &(socklen_t){sizeof value});
  return value != 0;
}

Outcome accept_connection(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  if (!is_listening(fd)) return RUN;
  int events = poll_events(fd, POLLIN | POLLRDHUP);
  if (events == 0 && is_blocking(fd)) return park_on_descriptor(thread, fd, POLLIN);
  if (events == 0) return finish(thread, -EAGAIN);
  Socket *listener = socket_of(fd);
  if (listener && events & POLLRDHUP) {
    stop_listening(listener);
    return finish(thread, -EINVAL);
  }
  if (!listener || !listener->next_waiting) return RUN;
  long accepted = perform_instead(thread, with_argument(thread, 1, 0));
  if (accepted < 0) return DONE;
  Socket *socket = listener->next_waiting;
  listener->next_waiting = socket->next_waiting;
  listener->queued--;
  attach_socket(thread, accepted, socket);
  admit_surplus(listener);
  if (args[1] != 0) write_address(thread, socket, &socket->peer, args[1], args[2]);
  return DONE;
}

Outcome get_socket_address(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  Socket *socket = socket_of(fd);
  if (!socket) return RUN;
  bool wants_peer = thread->call.number == SYS_getpeername;
  if (wants_peer && socket->state != CONNECTED) return finish(thread, -ENOTCONN);
  Address local = socket->state == CONNECTED ? route(socket, &socket->peer) : socket->local;
  return finish(thread, write_address(thread, socket, wants_peer ? &socket->peer : &local, args[1], args[2]) ? 0 : -EFAULT);
}
