// Kernel AIO on files. A request takes effect when it is submitted. It completes at once, or else when its sync ends.
#include <sys/mman.h>

#include "files/files.h"

// The default of fs.aio-max-nr, and how many events the smallest ring holds.
enum { MAX_AIO_EVENTS = 65536, MIN_AIO_CAPACITY = 127 };
#define KNOWN_AIO_FLAGS (RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND)

typedef struct AioContext {
  struct AioContext *next;
  int pid;
  long address;  // Its ID. libaio looks for a ring of events there, and makes a call because it finds only zeros.
  long capacity, pending;
  Queue events;
} AioContext;

typedef struct {
  AioContext *context;
  struct io_event event;
  int eventfd;  // Or -1.
} AioRequest;

static AioContext *aio_contexts;

static AioContext *find_context(const Thread *thread, long address) {
  AioContext *context = aio_contexts;
  while (context && (context->pid != thread->process->pid || context->address != address)) context = context->next;
  return context;
}

static long count_events(const AioContext *context) {
  return (context->events.end - context->events.start) / (long)sizeof(struct io_event);
}

static void free_unused_contexts(void) {
  for (AioContext **link = &aio_contexts, *context; (context = *link);) {
    bool is_used = context->pending > 0;
    FOR_EACH_THREAD(thread) is_used |= thread->process->pid == context->pid;
    if (is_used) {
      link = &context->next;
      continue;
    }
    *link = context->next;
    free(context->events.bytes);
    free(context);
  }
}

Outcome create_aio_context(Thread *thread, const long *args) {
  long count = (unsigned)args[0];
  long address;
  if (!READ(thread, args[1], address)) return finish(thread, -EFAULT);
  if (address != 0 || count == 0) return finish(thread, -EINVAL);
  if (count > MAX_AIO_EVENTS) return finish(thread, -EAGAIN);
  address = perform_instead(thread, (Syscall){SYS_mmap, {0, PAGE_BYTES, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1}});
  if (address < 0) return DONE;
  free_unused_contexts();
  AioContext *context = allocate(sizeof *context);
  *context = (AioContext){aio_contexts, thread->process->pid, address, .capacity = MAX(2 * count, MIN_AIO_CAPACITY)};
  aio_contexts = context;
  return FINISH_WITH(thread, args[1], address);
}

Outcome destroy_aio_context(Thread *thread, const long *args) {
  AioContext *context = find_context(thread, args[0]);
  if (!context) return finish(thread, -EINVAL);
  if (context->pending > 0) {
    hold(thread, NEVER);
    return PARKED;
  }
  context->pid = 0;
  FOR_EACH_THREAD(other) {
    if (other->state == WAITING && other->call.number == SYS_io_getevents && other->call.args[0] == args[0]) other->state = READY;
  }
  perform_instead(thread, (Syscall){SYS_munmap, {args[0], PAGE_BYTES}});
  return DONE;
}

static void complete_request(long address, bool has_succeeded) {
  AioRequest *request = (AioRequest *)address;
  AioContext *context = request->context;
  if (!has_succeeded) request->event.res = -EIO;
  enqueue(&context->events, (const char *)&request->event, sizeof request->event);
  context->pending--;
  if (request->eventfd >= 0) MUST(write(request->eventfd, &(uint64_t){1}, sizeof(uint64_t)));
  close_scoped(&request->eventfd);
  free(request);
  FOR_EACH_THREAD(thread) {
    bool awaits_aio = thread->call.number == SYS_io_getevents || thread->call.number == SYS_io_destroy;
    if (thread->state != DEAD && awaits_aio && thread->progress.is_open && thread->call.args[0] == context->address)
      thread->state = READY;
  }
}

static bool is_aio_sync(int opcode) { return opcode == IOCB_CMD_FSYNC || opcode == IOCB_CMD_FDSYNC; }

static bool is_aio_write(int opcode) { return opcode == IOCB_CMD_PWRITE || opcode == IOCB_CMD_PWRITEV; }

static bool is_eventfd(int fd) {
  char path[PATH_MAX];
  read_descriptor_path(fd, path);
  return equals(path, "anon_inode:[eventfd]");
}

// Returns the error with which io_submit rejects a request, or 0. Other errors are the results of events.
static long check_request(const Thread *thread, const struct iocb *block, int fd, const struct stat *status, Transfer *transfer) {
  int opcode = block->aio_lio_opcode;
  bool is_read = opcode == IOCB_CMD_PREAD || opcode == IOCB_CMD_PREADV;
  int flags = fcntl(fd, F_GETFL);
  if (flags & O_PATH) return -EBADF;
  if (opcode == IOCB_CMD_POLL) refuse_variant(thread, opcode);
  if (is_aio_sync(opcode)) {
    bool has_arguments = block->aio_buf != 0 || block->aio_nbytes != 0 || block->aio_offset != 0 || block->aio_rw_flags != 0;
    return has_arguments || !(S_ISREG(status->st_mode) || S_ISDIR(status->st_mode)) ? -EINVAL : 0;
  }
  if (!is_read && !is_aio_write(opcode)) return -EINVAL;
  if (block->aio_rw_flags & ~KNOWN_AIO_FLAGS) return -EOPNOTSUPP;
  if ((flags & O_ACCMODE) == (is_read ? O_WRONLY : O_RDONLY)) return -EBADF;
  if (S_ISDIR(status->st_mode) || !decode_aio_transfer(thread, block, transfer)) return -EINVAL;
  if (!S_ISREG(status->st_mode) || inode_at(status->st_dev, status->st_ino)->kind == OUTPUT) refuse_variant(thread, opcode);
  return 0;
}

// Returns the count or a negative errno.
static long transfer_at_once(const Thread *thread, const struct iocb *block, int fd, const struct stat *status,
                             Transfer *transfer) {
  bool writes = is_aio_write(block->aio_lio_opcode);
  if (writes && block->aio_rw_flags & RWF_APPEND) transfer->offset = status->st_size;
  if (is_misaligned(fd, status, transfer, writes)) return -EINVAL;
  if (writes)
    return gather_bytes(thread, transfer, transfer->size) ? write_buffer(fd, status, transfer->offset, transfer->size) : -EFAULT;
  long count = pread(fd, transfer_buffer(), transfer->size, transfer->offset);
  return count < 0 ? -errno : scatter_bytes(thread, transfer, count) ? count : -EFAULT;
}

// Returns 0 or a negative errno.
static long submit_request(const Thread *thread, AioContext *context, long pointer_address) {
  long address;
  struct iocb block;
  if (!READ(thread, pointer_address, address) || !READ(thread, address, block)) return -EFAULT;
  if (block.aio_reserved2 != 0) return -EINVAL;
  if (context->pending + count_events(context) >= context->capacity) return -EAGAIN;
  SCOPED_FD fd = borrow_descriptor(thread, block.aio_fildes);
  SCOPED_FD eventfd = block.aio_flags & IOCB_FLAG_RESFD ? borrow_descriptor(thread, block.aio_resfd) : -1;
  struct stat status;
  Inode *inode = identify(fd, &status);
  if (!inode || (block.aio_flags & IOCB_FLAG_RESFD && eventfd < 0)) return -EBADF;
  if (eventfd >= 0 && !is_eventfd(eventfd)) return -EINVAL;
  Transfer transfer;
  long error = check_request(thread, &block, fd, &status, &transfer);
  if (error < 0) return error;

  int opcode = block.aio_lio_opcode;
  long result = is_aio_sync(opcode) ? 0 : transfer_at_once(thread, &block, fd, &status, &transfer);
  bool is_synchronous = block.aio_rw_flags & (RWF_DSYNC | RWF_SYNC) || fcntl(fd, F_GETFL) & O_DSYNC;
  bool syncs = is_aio_sync(opcode) || (is_aio_write(opcode) && is_synchronous && result > 0);
  AioRequest *request = allocate(sizeof *request);
  *request = (AioRequest){context, {block.aio_data, address, result, 0}, eventfd < 0 ? -1 : (int)MUST(dup(eventfd))};
  context->pending++;
  if (syncs && prepare_sync(inode, fd, &status)) request_sync(inode, fd, complete_request, (long)request);
  else complete_request((long)request, true);
  return 0;
}

Outcome submit_aio(Thread *thread, const long *args) {
  AioContext *context = find_context(thread, args[0]);
  if (!context || args[1] < 0) return finish(thread, -EINVAL);
  for (long count = 0; count < args[1]; count++) {
    long error = submit_request(thread, context, args[2] + count * (long)sizeof(long));
    if (error < 0) return finish(thread, count > 0 ? count : error);
  }
  return finish(thread, args[1]);
}

Outcome await_aio(Thread *thread, const long *args) {
  AioContext *context = find_context(thread, args[0]);
  if (!context || args[1] < 0 || args[1] > args[2]) return finish(thread, -EINVAL);
  if (args[4] != 0) {
    long timeout = read_time(thread, args[4], 1);
    if (timeout < 0) return finish(thread, timeout);
    set_timeout(thread, timeout);
  }
  long count = MIN(count_events(context), args[2]);
  if (count < args[1]) {
    Outcome outcome = park(thread, (Wait){WAITING, .never_restarts = true});
    if (outcome == PARKED || count == 0) return outcome;
  }
  long size = count * (long)sizeof(struct io_event);
  if (count > 0 && !write_memory(thread, args[3], context->events.bytes + context->events.start, size))
    return finish(thread, -EFAULT);
  context->events.start += size;
  return finish(thread, count);
}

// Linux cannot cancel a request on a file.
Outcome cancel_aio(Thread *thread, const long *args) {
  struct iocb block;
  return finish(thread, READ(thread, args[1], block) ? -EINVAL : -EFAULT);
}
