// Brings the many calls that read or write into one form.
#include <sys/mman.h>
#include <sys/socket.h>

#include "files/files.h"

// It is aligned for O_DIRECT, and takes memory only where it has been used.
char *transfer_buffer(void) {
  static char *buffer;
  if (!buffer) buffer = (char *)MUST(mmap(nullptr, MAX_TRANSFER, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  return buffer;
}

static bool decode_buffer(Transfer *transfer, const long *args) {
  transfer->parts[0] = (struct iovec){(void *)args[1], args[2]};
  transfer->part_count = 1;
  return true;
}

static bool decode_vector(const Thread *thread, Transfer *transfer, long address, unsigned count) {
  transfer->part_count = (int)count;
  return count <= IOV_MAX && read_memory(thread, address, transfer->parts, count * (long)sizeof(struct iovec));
}

static bool decode_message(const Thread *thread, Transfer *transfer, long flags) {
  struct msghdr header;
  transfer->header = thread->call.args[1];
  if (!READ(thread, transfer->header, header)) return false;
  transfer->needs_socket = true;
  transfer->flags = (int)flags;
  transfer->has_control = header.msg_controllen > 0;
  transfer->address = (long)header.msg_name;
  transfer->address_length = header.msg_namelen;
  transfer->address_length_at = transfer->header + (long)offsetof(struct msghdr, msg_namelen);
  return decode_vector(thread, transfer, (long)header.msg_iov, header.msg_iovlen);
}

static bool decode_arguments(const Thread *thread, Transfer *transfer) {
  const long *args = thread->call.args;
  switch (thread->call.number) {
    case SYS_readv:
    case SYS_writev: return decode_vector(thread, transfer, args[1], args[2]);
    case SYS_pread64:
    case SYS_pwrite64: transfer->offset = args[3]; return args[3] >= 0 && decode_buffer(transfer, args);
    case SYS_preadv:
    case SYS_pwritev: transfer->offset = args[3]; return args[3] >= 0 && decode_vector(thread, transfer, args[1], args[2]);
    case SYS_preadv2:
    case SYS_pwritev2:
      if ((int)args[5] != 0) refuse_variant(thread, (int)args[5]);
      transfer->offset = args[3];
      return args[3] >= -1 && decode_vector(thread, transfer, args[1], args[2]);
    case SYS_recvfrom:
    case SYS_sendto:
      transfer->needs_socket = true;
      transfer->flags = (int)args[3];
      transfer->address = args[4];
      transfer->address_length = (int)args[5];
      transfer->address_length_at = args[5];
      return decode_buffer(transfer, args);
    case SYS_recvmsg:
    case SYS_sendmsg: return decode_message(thread, transfer, args[2]);
    case SYS_recvmmsg:
    case SYS_sendmmsg: return (int)args[2] != 0 && decode_message(thread, transfer, args[3]);
    default: return decode_buffer(transfer, args);
  }
}

static void clear_transfer(Transfer *transfer, long offset) {
  // The parts are too large to clear for every call.
  memset((char *)transfer + sizeof transfer->parts, 0, sizeof *transfer - sizeof transfer->parts);
  transfer->offset = offset;
}

static bool measure_transfer(const Thread *thread, Transfer *transfer) {
  size_t skipped = thread->progress.transferred;
  for (int i = 0; i < transfer->part_count; i++) {
    struct iovec *part = &transfer->parts[i];
    if ((long)part->iov_len < 0) return false;
    size_t done = MIN(skipped, part->iov_len);
    *part = (struct iovec){(void *)((size_t)part->iov_base + done), part->iov_len - done};
    skipped -= done;
    transfer->size = (long)MIN(transfer->size + part->iov_len, MAX_TRANSFER);
  }
  return true;
}

bool decode_transfer(const Thread *thread, Transfer *transfer) {
  clear_transfer(transfer, -1);
  return decode_arguments(thread, transfer) && measure_transfer(thread, transfer);
}

bool decode_aio_transfer(const Thread *thread, const struct iocb *block, Transfer *transfer) {
  const long args[] = {block->aio_fildes, (long)block->aio_buf, (long)block->aio_nbytes};
  bool is_vector = block->aio_lio_opcode == IOCB_CMD_PREADV || block->aio_lio_opcode == IOCB_CMD_PWRITEV;
  clear_transfer(transfer, block->aio_offset);
  bool is_decoded = is_vector ? decode_vector(thread, transfer, args[1], args[2]) : decode_buffer(transfer, args);
  return is_decoded && transfer->offset >= 0 && measure_transfer(thread, transfer);
}

// Offsets, lengths and addresses must be multiples of the disk's logical block. See O_DIRECT in open(2).
bool is_misaligned(int fd, const struct stat *status, const Transfer *transfer, bool writes) {
  enum { LOGICAL_BLOCK_BYTES = 512 };
  int flags = fcntl(fd, F_GETFL);
  if (!(flags & O_DIRECT) || transfer->size == 0 || (flags & O_ACCMODE) == (writes ? O_RDONLY : O_WRONLY)) return false;
  long start = writes && flags & O_APPEND ? status->st_size : transfer->offset;
  if (start < 0) start = lseek(fd, 0, SEEK_CUR);
  // A read that has reached the end of the file stands at any offset.
  if (!writes && start >= status->st_size) return false;
  size_t bits = start;
  for (int i = 0; i < transfer->part_count; i++)
    if (transfer->parts[i].iov_len > 0) bits |= (size_t)transfer->parts[i].iov_base | transfer->parts[i].iov_len;
  return bits % LOGICAL_BLOCK_BYTES != 0;
}

bool gather_bytes(const Thread *thread, const Transfer *transfer, long size) {
  struct iovec local = {transfer_buffer(), size};
  return process_vm_readv(thread->tid, &local, 1, transfer->parts, transfer->part_count, 0) == size;
}

bool scatter_bytes(const Thread *thread, const Transfer *transfer, long size) {
  struct iovec local = {transfer_buffer(), size};
  return process_vm_writev(thread->tid, &local, 1, transfer->parts, transfer->part_count, 0) == size;
}

// sendmmsg and recvmmsg may always transfer fewer messages than they were given, and here they transfer one.
Outcome finish_transfer(Thread *thread, const Transfer *transfer, long size) {
  if (thread->call.number != SYS_sendmmsg && thread->call.number != SYS_recvmmsg) return finish(thread, size);
  unsigned length = size;
  WRITE(thread, transfer->header + offsetof(struct mmsghdr, msg_len), length);
  return finish(thread, 1);
}

bool may_block(int fd, const Transfer *transfer) { return !(transfer->flags & (MSG_DONTWAIT | MSG_ERRQUEUE)) && is_blocking(fd); }
