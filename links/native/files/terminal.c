// Makes the program's stdin, stdout and stderr look like a terminal, so that it does not buffer its output. They remain
// pipes, because the kernel passes the bytes of a real terminal on asynchronously. There is no echo or line editing.
#include <asm/termbits.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>

#include "files/files.h"

enum { PSEUDO_TERMINAL_MAJOR = 136 };

// A `struct termios` is the beginning of this.
static struct termios2 modes = {
    .c_iflag = ICRNL,
    .c_cflag = B38400 | CS8 | CREAD,
    .c_lflag = ICANON,
    .c_cc = {[VMIN] = 1},
    .c_ispeed = 38400,
    .c_ospeed = 38400,
};
// It is wide, so that programs do not wrap their lines.
static struct winsize window = {.ws_row = 24, .ws_col = 1000};

void mark_as_terminal(int fd) {
  struct stat status;
  identify(fd, &status)->is_terminal = true;
}

void show_as_terminal(struct stat *status) {
  status->st_mode = S_IFCHR | S_IRUSR | S_IWUSR;
  status->st_rdev = makedev(PSEUDO_TERMINAL_MAJOR, 0);
}

void type_next_line(Queue *input, int fd) {
  int unread = 0;
  if (input->start == input->end || ioctl(fd, FIONREAD, &unread) < 0 || unread > 0) return;
  const char *line = input->bytes + input->start;
  const char *end = memchr(line, '\n', input->end - input->start);
  long count = write(fd, line, end ? end + 1 - line : input->end - input->start);
  input->start += MAX(count, 0);
}

static Outcome get_setting(Thread *thread, long address, const void *setting, long size) {
  return finish(thread, write_memory(thread, address, setting, size) ? 0 : -EFAULT);
}

static Outcome set_setting(Thread *thread, long address, void *setting, long size) {
  return finish(thread, read_memory(thread, address, setting, size) ? 0 : -EFAULT);
}

Outcome control_terminal(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct stat status;
  if (fd < 0 || fstat(fd, &status) < 0 || !inode_at(status.st_dev, status.st_ino)->is_terminal) return RUN;
  switch ((unsigned)args[1]) {
    case TCGETS: return get_setting(thread, args[2], &modes, sizeof(struct termios));
    case TCGETS2: return get_setting(thread, args[2], &modes, sizeof modes);
    case TCSETS:
    case TCSETSW:
    case TCSETSF: return set_setting(thread, args[2], &modes, sizeof(struct termios));
    case TCSETS2:
    case TCSETSW2:
    case TCSETSF2: return set_setting(thread, args[2], &modes, sizeof modes);
    case TIOCGWINSZ: return get_setting(thread, args[2], &window, sizeof window);
    case TIOCSWINSZ: return set_setting(thread, args[2], &window, sizeof window);
    case TCSBRK:
    case TCFLSH:
    case TCXONC: return finish(thread, 0);
    default: return RUN;
  }
}
