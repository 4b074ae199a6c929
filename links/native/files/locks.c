// File locks. The kernel keeps them, and a thread that would wait for one tries again when others have run.
#include <sys/file.h>

#include "files/files.h"

static Outcome try_lock(Thread *thread, long operation) {
  if (perform_instead(thread, with_argument(thread, 1, operation)) != -EAGAIN) return DONE;
  return park(thread, (Wait){.state = RETRYING});
}

Outcome lock_file(Thread *thread, const long *args) { return args[1] & LOCK_NB ? RUN : try_lock(thread, args[1] | LOCK_NB); }

Outcome lock_range(Thread *thread, const long *args) {
  return try_lock(thread, (int)args[1] == F_SETLKW ? F_SETLK : F_OFD_SETLK);
}
