// Reads from any descriptor.
#include <sys/sysmacros.h>

#include "network/network.h"

static bool is_random_device(const struct stat *status) {
  return S_ISCHR(status->st_mode) && (status->st_rdev == makedev(1, 8) || status->st_rdev == makedev(1, 9));
}

static bool is_stream(int fd) {
  int type = 0;
  getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  return type == SOCK_STREAM;
}

// Reads in the link, which can then wait for more, and report the errors of TCP. `socket` is NULL for a Unix socket.
static Outcome read_stream(Thread *thread, int fd, Socket *socket, const Transfer *transfer) {
  bool waits_for_all = transfer->flags & MSG_WAITALL;
  if (transfer->flags & (MSG_OOB | MSG_TRUNC) || (waits_for_all && transfer->flags & MSG_PEEK))
    refuse_variant(thread, transfer->flags);
  long *total = &thread->progress.transferred;
  long count = recv(fd, transfer_buffer(), transfer->size, (transfer->flags & MSG_PEEK) | MSG_DONTWAIT);
  int error = count < 0 ? errno : 0;
  if (count > 0 && !scatter_bytes(thread, transfer, count)) return finish(thread, -EFAULT);
  *total += MAX(count, 0);
  bool wants_more = error == EAGAIN || (waits_for_all && count > 0 && count < transfer->size);
  if (wants_more && may_block(fd, transfer)) return park_on_descriptor(thread, fd, POLLIN);
  if (*total == 0 && socket && error != EAGAIN) error = socket->state < CONNECTING ? ENOTCONN : take_socket_error(socket, fd);
  if (*total == 0 && error != 0) return finish(thread, -error);
  write_message_header(thread, transfer, nullptr, nullptr, 0);
  return finish_transfer(thread, transfer, *total);
}

// Lets the kernel read from a descriptor that is not a network socket, once that will not block.
static Outcome read_in_thread(Thread *thread, int fd, const struct stat *status, const Transfer *transfer) {
  if (!may_block(fd, transfer)) return RUN;
  // These would go on waiting in the kernel after the first bytes.
  bool awaits_batch = thread->call.number == SYS_recvmmsg && (int)thread->call.args[2] > 1 && !(transfer->flags & MSG_WAITFORONE);
  if (awaits_batch || (transfer->flags & MSG_WAITALL && is_stream(fd))) refuse_variant(thread, transfer->flags);
  if (is_ready(fd, POLLIN) || is_ready_signalfd(thread, fd)) return RUN;
  // An eventfd or signalfd has no file type, and rejects a short buffer at once.
  bool is_too_short = (status->st_mode & S_IFMT) == 0 && transfer->size < (long)sizeof(uint64_t);
  return is_too_short || (fcntl(fd, F_GETFL) & O_ACCMODE) == O_WRONLY ? RUN : park_on_descriptor(thread, fd, POLLIN);
}

// The data folder is in memory, where the kernel does not check the alignment of O_DIRECT.
static Outcome read_regular_file(Thread *thread, int fd, const struct stat *status) {
  Transfer transfer;
  bool has_flags = thread->call.number == SYS_preadv2 && (int)thread->call.args[5] != 0;
  if (has_flags || !decode_transfer(thread, &transfer) || transfer.needs_socket) return RUN;
  return is_misaligned(fd, status, &transfer, false) ? finish(thread, -EINVAL) : RUN;
}

Outcome read_descriptor(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct stat status;
  Transfer transfer;
  if (fd < 0 || syscall(SYS_fstat, fd, &status) < 0) return RUN;
  if (S_ISREG(status.st_mode)) return read_regular_file(thread, fd, &status);
  if (!decode_transfer(thread, &transfer)) return RUN;
  if (transfer.needs_socket ? !S_ISSOCK(status.st_mode) : transfer.size == 0) return RUN;
  if (is_random_device(&status)) {
    fill_randomly(transfer_buffer(), transfer.size);
    return finish(thread, scatter_bytes(thread, &transfer, transfer.size) ? transfer.size : -EFAULT);
  }
  if (transfer.offset >= 0) return RUN;
  Socket *socket = S_ISSOCK(status.st_mode) ? inode_at(status.st_dev, status.st_ino)->socket : nullptr;
  if (socket && transfer.flags & MSG_ERRQUEUE) return finish(thread, -EAGAIN);
  if (socket && socket->type == SOCK_DGRAM) return receive_datagram(thread, fd, socket, &transfer);
  if (socket || (transfer.flags & MSG_WAITALL && !transfer.has_control && is_stream(fd)))
    return read_stream(thread, fd, socket, &transfer);
  return read_in_thread(thread, fd, &status, &transfer);
}
