// Writes to any descriptor.
#include "network/network.h"

// No pipe or socket takes more at once, so a large write is not copied whole for each piece.
#define MAX_PIECE (1L << 20)
#define FAST_SENDS 200
#define SLOW_SEND_TIME (100 * MICROSECOND)

static long write_without_blocking(int fd, long size) {
  int flags = fcntl(fd, F_GETFL);
  if (!(flags & O_NONBLOCK)) fcntl(fd, F_SETFL, flags | O_NONBLOCK);
  long count = write(fd, transfer_buffer(), size);
  if (count < 0) count = -errno;
  if (!(flags & O_NONBLOCK)) fcntl(fd, F_SETFL, flags);
  return count;
}

// Writes the transfer buffer to a pipe, a socket or a device. Returns the count or a negative errno.
static long write_piece(Thread *thread, int fd, Socket *socket, long size, int flags) {
  if (socket && socket->state == CONNECTING) return -EAGAIN;
  long count;
  if (socket && socket->error != 0) count = -take_socket_error(socket, fd);
  else if (socket && socket->state < CONNECTING) count = -EPIPE;
  else if (socket && send_at_once(socket, size)) count = size;
  else count = write_without_blocking(fd, size);
  if (count == -EPIPE && !(flags & MSG_NOSIGNAL)) {
    syscall(SYS_tgkill, thread->process->pid, thread->tid, SIGPIPE);
    thread->may_have_signal = true;
  }
  return count;
}

// A blocking write may exceed the buffer, so the link makes it in pieces.
static Outcome write_in_pieces(Thread *thread, int fd, Socket *socket, const Transfer *transfer) {
  if (transfer->flags & (MSG_OOB | MSG_FASTOPEN | MSG_ZEROCOPY)) refuse_variant(thread, transfer->flags);
  long size = MIN(transfer->size, MAX_PIECE);
  if (!gather_bytes(thread, transfer, size)) return finish(thread, -EFAULT);
  long count = write_piece(thread, fd, socket, size, transfer->flags);
  long *total = &thread->progress.transferred;
  *total += MAX(count, 0);
  bool has_rest = count == -EAGAIN || (count >= 0 && count < transfer->size);
  if (has_rest && may_block(fd, transfer)) return park_on_descriptor(thread, fd, POLLOUT);
  return count < 0 && *total == 0 ? finish(thread, count) : finish_transfer(thread, transfer, *total);
}

// Only the thread itself can pass descriptors, or resolve the address of a Unix socket.
static Outcome send_from_thread(Thread *thread, int fd, const Transfer *transfer) {
  if (transfer->address != 0) refuse_outside_socket(thread, transfer->address, transfer->address_length);
  int flags_index = thread->call.number == SYS_sendmsg ? 2 : 3;
  long result = perform_instead(thread, with_argument(thread, flags_index, transfer->flags | MSG_DONTWAIT));
  return result == -EAGAIN && may_block(fd, transfer) ? park(thread, (Wait){.state = RETRYING}) : DONE;
}

// Writes the transfer buffer to something that never blocks.
static Outcome write_at_once(Thread *thread, int fd, const struct stat *status, long offset, long size) {
  const Inode *inode = inode_at(status->st_dev, status->st_ino);
  if (inode->kind != OUTPUT) return write_regular_file(thread, fd, status, offset, size);
  if (size > 0 && inode->is_terminal) print_to_terminal(thread, transfer_buffer(), size);
  else if (size > 0) send_payload(transfer_buffer(), size, "%s", inode->frame);
  if (size > 0 && is_recording) record_output(inode->frame, transfer_buffer(), size);
  return finish(thread, size);
}

// A thread that sends in a loop until a deadline would otherwise make a million calls for each virtual second.
static void slow_down_burst(Thread *thread) {
  if (++thread->sends > FAST_SENDS) shared->now += SLOW_SEND_TIME;
}

Outcome write_descriptor(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct stat status;
  Transfer transfer;
  const Inode *inode = identify(fd, &status);
  if (!inode || !decode_transfer(thread, &transfer)) return RUN;
  if (transfer.needs_socket && !S_ISSOCK(status.st_mode)) return RUN;
  if (transfer.offset >= 0 && !S_ISREG(status.st_mode)) return RUN;
  if (inode->kind == OUTPUT || S_ISREG(status.st_mode)) {
    if (inode->kind != OUTPUT && is_misaligned(fd, &status, &transfer, true)) return finish(thread, -EINVAL);
    if (!gather_bytes(thread, &transfer, transfer.size)) return finish(thread, -EFAULT);
    return write_at_once(thread, fd, &status, transfer.offset, transfer.size);
  }
  Socket *socket = inode->socket;
  if (socket) slow_down_burst(thread);
  if (socket && socket->type == SOCK_DGRAM) return send_datagram(thread, fd, socket, &transfer);
  if (!socket && (transfer.has_control || transfer.address != 0)) return send_from_thread(thread, fd, &transfer);
  return socket || may_block(fd, &transfer) ? write_in_pieces(thread, fd, socket, &transfer) : RUN;
}

// Moves the offset at `address`, or without one the descriptor's position.
static void advance_offset(const Thread *thread, int fd, long address, long offset) {
  if (address != 0) WRITE(thread, address, offset);
  else lseek(fd, offset, SEEK_SET);
}

// sendfile and copy_file_range, as a read and a write. Both may copy less than they were asked to.
Outcome copy_from_file(Thread *thread, const long *args) {
  bool is_sendfile = thread->call.number == SYS_sendfile;
  SCOPED_FD from = borrow_descriptor(thread, args[is_sendfile ? 1 : 0]);
  SCOPED_FD to = borrow_descriptor(thread, args[is_sendfile ? 0 : 2]);
  long from_offset_at = args[is_sendfile ? 2 : 1];
  long to_offset_at = is_sendfile ? 0 : args[3];
  struct stat source;
  struct stat target;
  const Inode *inode = identify(to, &target);
  if (!inode || !identify(from, &source)) return finish(thread, -EBADF);
  if (!S_ISREG(source.st_mode) || (!is_sendfile && !S_ISREG(target.st_mode))) return finish(thread, -EINVAL);
  long from_offset = lseek(from, 0, SEEK_CUR);
  long to_offset = -1;
  if (from_offset_at != 0 && !READ(thread, from_offset_at, from_offset)) return finish(thread, -EFAULT);
  if (to_offset_at != 0 && !READ(thread, to_offset_at, to_offset)) return finish(thread, -EFAULT);
  if (to_offset_at != 0 && to_offset < 0) return finish(thread, -EINVAL);
  long size = pread(from, transfer_buffer(), MIN((size_t)args[is_sendfile ? 3 : 4], MAX_PIECE), from_offset);
  if (size <= 0) return finish_like(thread, size);
  if (inode->kind == OUTPUT || S_ISREG(target.st_mode)) {
    write_at_once(thread, to, &target, to_offset, size);
  } else {
    size = write_piece(thread, to, inode->socket, size, 0);
    if (size == -EAGAIN && is_blocking(to)) return park_on_descriptor(thread, to, POLLOUT);
    finish(thread, size);
  }
  long copied = MAX((long)thread->registers.rax, 0);
  advance_offset(thread, from, from_offset_at, from_offset + copied);
  if (to_offset_at != 0) advance_offset(thread, to, to_offset_at, to_offset + copied);
  return DONE;
}
