// Appends every stop and every result of a call to the file that TOUCHSTONE_NATIVE_TRACE names. A line has nothing that
// differs between two equal runs, so the first line that does differ shows where they part.
#include <ctype.h>

#include "files/files.h"

enum { SHOWN_BYTES = 32 };

FILE *call_trace;

void open_trace(void) {
  const char *path = getenv("TOUCHSTONE_NATIVE_TRACE");
  call_trace = path ? fopen(path, "ae") : nullptr;
  if (call_trace) setlinebuf(call_trace);
}

static void begin_trace_line(const Thread *thread) {
  long age = shared->now - shared->started_at;
  fprintf(call_trace, "%s %ld.%09ld %d ", settings.hostname, age / SECOND, age % SECOND, thread->tid);
}

static void trace_text(const char *text, long size) {
  fputs(" \"", call_trace);
  for (long i = 0; i < size; i++) fputc(isprint((unsigned char)text[i]) ? text[i] : '.', call_trace);
  fputc('"', call_trace);
}

// Returns the index of the first argument that is a path, or -1.
static int find_path_argument(long call) {
  const CallEntry *entry = find_call(call);
  const char *letter = entry && entry->files ? strchr(entry->files, 'p') : nullptr;
  return letter ? (int)(letter - entry->files) : -1;
}

void trace_stop(const Thread *thread) {
  Syscall call = read_call(&thread->registers);
  char path[PATH_MAX];
  begin_trace_line(thread);
  if (EVENT_OF(thread->status) == PTRACE_EVENT_SECCOMP) {
    fprintf(call_trace, "%s(%lx, %lx, %lx)", name_of_call(call.number), call.args[0], call.args[1], call.args[2]);
    int index = find_path_argument(call.number);
    if (index >= 0 && read_string(thread, call.args[index], path)) trace_text(path, (long)strlen(path));
  } else if (EVENT_OF(thread->status) == 0) {
    fprintf(call_trace, "signal %d", WSTOPSIG(thread->status));
  } else {
    fputs(EVENT_OF(thread->status) == PTRACE_EVENT_EXEC ? "new program" : "new thread or process", call_trace);
  }
  fprintf(call_trace, " at %llx\n", thread->registers.rip);
}

void trace_preemption(const Thread *thread) {
  begin_trace_line(thread);
  fputs("preempted\n", call_trace);
}

// Decoding preadv2 or pwritev2 could refuse the program.
static bool moves_bytes(long call) {
  Handler *handler = call_table[call].handler;
  if (call == SYS_preadv2 || call == SYS_pwritev2) return false;
  return handler == read_descriptor || handler == write_descriptor || handler == list_folder;
}

static void trace_bytes(Thread *thread, long size) {
  char path[PATH_MAX];
  SCOPED_FD fd = borrow_descriptor(thread, thread->call.args[0]);
  if (fd < 0) return;
  read_descriptor_path(fd, path);
  // The list of mappings has the host's numbers of devices.
  if (path_within(path, "/proc")) return;
  Transfer transfer;
  thread->progress.transferred = 0;
  if (!decode_transfer(thread, &transfer) || size > transfer.size || !gather_bytes(thread, &transfer, size)) return;
  trace_text(transfer_buffer(), MIN(size, SHOWN_BYTES));
  fprintf(call_trace, " hash %08x", (unsigned)hash_bytes(0, transfer_buffer(), size));
  if (path[0] == '/') fprintf(call_trace, " in %s", path);
}

void trace_result(Thread *thread) {
  long call = thread->call.number;
  bool is_left_to_kernel = !thread->progress.is_at_exit && (long)thread->registers.orig_rax == call;
  // Other calls may never return, or stop the thread for another reason.
  if (is_left_to_kernel && !moves_bytes(call) && find_path_argument(call) < 0) return;
  long result = is_left_to_kernel ? perform(thread) : (long)thread->registers.rax;
  begin_trace_line(thread);
  fprintf(call_trace, "%s = %ld", name_of_call(call), result);
  if (result > 0 && moves_bytes(call)) trace_bytes(thread, result);
  fputc('\n', call_trace);
}
