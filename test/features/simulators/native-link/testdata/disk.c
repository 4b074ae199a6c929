#include "probe.h"
#include <linux/aio_abi.h>
#include <sys/eventfd.h>
#include <sys/xattr.h>

static aio_context_t context;

// Submits a request, and shows its event.
static void perform(struct iocb block) {
  struct iocb *blocks = &block;
  struct io_event event;
  block.aio_data = 7;
  if (CALL(io_submit, context, 1L, &blocks) < 0) return;
  CALL(io_getevents, context, 1L, 1L, &event, NULL);
  SHOW(event.res);
  SHOW(event.data == 7 && event.obj == (uintptr_t)&block && event.res2 == 0);
}

#define REQUEST(opcode, fd, ...) \
  (struct iocb) { .aio_lio_opcode = IOCB_CMD_##opcode, .aio_fildes = fd, __VA_ARGS__ }
#define BYTES(buffer, size) .aio_buf = (uintptr_t)(buffer), .aio_nbytes = size

PROBE(aio_requests) {
  int fd = create_file("a", "0123456789"), done = eventfd(0, 0);
  char text[8] = "";
  struct iovec parts[] = {{"cd", 2}, {"e", 1}}, into[] = {{text, 1}, {text + 1, 3}};
  CALL(io_setup, 4, &context);
  perform(REQUEST(PWRITE, fd, BYTES("ab", 2), .aio_offset = 1));
  perform(REQUEST(PWRITEV, fd, BYTES(parts, 2), .aio_offset = 12, .aio_rw_flags = RWF_DSYNC));
  perform(REQUEST(PWRITE, fd, BYTES("f", 1), .aio_rw_flags = RWF_APPEND));
  perform(REQUEST(PREAD, fd, BYTES(text, 7), .aio_offset = 14));
  perform(REQUEST(PREADV, fd, BYTES(into, 2)));
  perform(REQUEST(FSYNC, fd, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = done));
  perform(REQUEST(FDSYNC, open(".", O_RDONLY), .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = done));
  perform(REQUEST(PREAD, fd, BYTES(BAD_ADDRESS, 1)));
  perform(REQUEST(PWRITE, BAD_FD, BYTES("x", 1)));
  perform(REQUEST(PWRITE, open("a", O_RDONLY), BYTES("x", 1)));
  perform(REQUEST(PWRITE, fd, BYTES("x", 1), .aio_offset = -1));
  perform(REQUEST(PWRITE, fd, BYTES("x", 1), .aio_rw_flags = 1 << 30));
  perform(REQUEST(FSYNC, fd, BYTES("x", 1)));
  perform(REQUEST(FSYNC, fd, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = fd));
  perform(REQUEST(NOOP, fd));
  uint64_t completions;
  read(done, &completions, sizeof completions);
  SHOW(completions);
  SHOW_TEXT(text);
  SHOW(lseek(fd, 0, SEEK_CUR));
  show_file("a");
}

PROBE(aio_contexts) {
  struct iocb sync = REQUEST(FSYNC, create_file("a", "1")), bad = REQUEST(FSYNC, BAD_FD), *blocks[] = {&sync, &sync, &bad};
  struct io_event events[4];
  CALL(io_setup, 0, &context);
  CALL(io_setup, 1, BAD_ADDRESS);
  CALL(io_submit, 4096L, 1L, blocks);
  CALL(io_setup, 4, &context);
  CALL(io_setup, 4, &context);
  // libaio reads this.
  SHOW(*(volatile char *)context * 0);
  CALL(io_submit, context, 0L, blocks);
  CALL(io_submit, context, 1L, BAD_ADDRESS);
  CALL(io_submit, context, 3L, blocks);
  CALL(io_getevents, context, 3L, 2L, events, NULL);
  CALL(io_getevents, context, 2L, 4L, events, MINUTE);
  CALL(io_getevents, context, 1L, 4L, events, MILLISECOND);
  CALL(io_getevents, context, 0L, 4L, events, NULL);
  CALL(io_cancel, context, &sync, events);
  LATER(CALL(io_submit, context, 1L, blocks));
  wait(NULL);
  interrupt_repeatedly(SA_RESTART);
  CALL(io_getevents, context, 1L, 4L, events, NULL);
  CALL(io_submit, context, 1L, blocks);
  CALL(io_destroy, context);
  CALL(io_destroy, context);
}

PROBE(extended_attributes) {
  int fd = create_file("a", "");
  char text[16] = "";
  symlink("a", "s");
  CALL(setxattr, "s", "user.a", "1", 1L, XATTR_CREATE);
  CALL(setxattr, "a", "user.a", "2", 1L, XATTR_CREATE);
  CALL(fsetxattr, fd, "user.b", "2", 1L, XATTR_REPLACE);
  CALL(fsetxattr, fd, "user.a", "34", 2L, 0);
  CALL(lsetxattr, "s", "user.a", "1", 1L, 0);
  CALL(lsetxattr, ".", "user.\xff b", "", 0L, 0);
  CALL(setxattr, "missing", "user.a", "1", 1L, 0);
  CALL(setxattr, "a", "unknown.a", "1", 1L, 0);
  CALL(setxattr, "a", "", "1", 1L, 0);
  CALL(setxattr, "a", "user.a", BAD_ADDRESS, 1L, 0);
  CALL(fsetxattr, BAD_FD, "user.a", "1", 1L, 0);
  CALL(getxattr, "a", "user.a", text, sizeof text);
  SHOW_TEXT(text);
  CALL(lremovexattr, ".", "user.\xff b");
  CALL(removexattr, "s", "user.a");
  CALL(fremovexattr, fd, "user.a");
  CALL(fgetxattr, fd, "user.a", text, sizeof text);
}

PROBE(syncing_everything) {
  int fd = create_file("a", "1");
  CALL(syncfs, fd);
  CALL(syncfs, open(".", O_RDONLY));
}
