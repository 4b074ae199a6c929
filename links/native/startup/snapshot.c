// Saves the memory and the threads of a process, and restores them in another that has loaded the same program. Addresses
// are the same in every run, so nothing has to be relocated.
#include <elf.h>
#include <sched.h>
#include <sys/mman.h>

#include "startup/startup.h"

#define MAX_IMAGE_SIZE (320L << 20)
#define THREAD_FLAGS (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM)
// See proc_pid_pagemap(5).
#define PAGE_IS_USED (3UL << 62)
#define PAGE_IS_FROM_FILE (1UL << 61)
enum { PAGES_PER_READ = 4096, MAX_VECTOR_STATE = 16384 };

typedef struct {
  Thread thread;  // Its times count from the start of the incarnation.
  uint64_t signal_mask;
  long vector_size;
  char vectors[MAX_VECTOR_STATE];
} SavedThread;

// Followed by the path and a zero byte.
typedef struct {
  long start, size, offset;
  int protection, flags;
} SavedRegion;

// Followed by the bytes.
typedef struct {
  long start, size;
} SavedPages;

static Queue *saved_image;
static bool can_save;

void repeat_call(Thread *thread, Syscall call, long expected) {
  long result = inject_call(thread, call);
  if (result != expected) refuse("internal", "%s returned %ld while a snapshot was restored", name_of_call(call.number), result);
}

// The kernel or the link has mapped these already.
static bool is_builtin(const Region *region) {
  return region->start == VDSO_ADDRESS || (region->path[0] == '[' && region->path[1] == 'v');
}

static void save_region(Thread *thread, const Region *region) {
  if (is_builtin(region) || equals(region->path, "[stack]")) return;
  const char *path = region->inode == 0 ? "" : region->path;
  if (*path != '\0' && (access(path, R_OK) < 0 || path_within(path, DATA_FOLDER))) can_save = false;
  int protection =
      (region->is_readable ? PROT_READ : 0) | (region->is_writable ? PROT_WRITE : 0) | (region->is_executable ? PROT_EXEC : 0);
  int flags = (region->is_shared ? MAP_SHARED : MAP_PRIVATE) | (*path == '\0' ? MAP_ANONYMOUS | MAP_NORESERVE : 0);
  SavedRegion saved = {region->start, region->end - region->start, region->offset, protection, flags | MAP_FIXED};
  PUT(saved_image, saved);
  enqueue(saved_image, path, (long)strlen(path) + 1);
}

static void restore_regions(const char **image, long scratch) {
  SavedRegion region;
  // The regions of a library follow each other, so it is opened only once.
  const char *open_path = "";
  long fd = -1;
  while (TAKE(image, region), region.size > 0) {
    const char *path = *image;
    *image += strlen(path) + 1;
    if (*path != '\0' && !equals(path, open_path)) {
      if (fd >= 0) inject_call(threads, (Syscall){SYS_close, {fd}});
      write_memory(threads, scratch, path, *image - path);
      fd = inject_call(threads, (Syscall){SYS_open, {scratch, O_RDONLY}});
      open_path = path;
    }
    long offset = *path == '\0' ? 0 : region.offset;
    repeat_call(threads, (Syscall){SYS_mmap, {region.start, region.size, region.protection, region.flags, fd, offset}},
                region.start);
  }
  if (fd >= 0) inject_call(threads, (Syscall){SYS_close, {fd}});
}

static void save_page_run(int memory, SavedPages pages) {
  if (pages.size == 0) return;
  can_save &=
      saved_image->end + pages.size < MAX_IMAGE_SIZE && pread(memory, transfer_buffer(), pages.size, pages.start) == pages.size;
  if (!can_save) return;
  PUT(saved_image, pages);
  enqueue(saved_image, transfer_buffer(), pages.size);
}

// Saves the pages that the process has written. In code, those are only the link's breakpoints.
static void save_pages(Thread *thread, const Region *region) {
  bool is_code = region->inode != 0 && region->is_executable && !region->is_writable;
  if (is_builtin(region) || is_code || !region->is_readable) return;
  SCOPED_FD memory = open_proc_file(thread, "mem", O_RDONLY);
  SCOPED_FD map = open_proc_file(thread, "pagemap", O_RDONLY);
  uint64_t entries[PAGES_PER_READ];
  for (long start = region->start; start < region->end && can_save; start += PAGES_PER_READ * PAGE_SIZE) {
    long count = MIN(PAGES_PER_READ, (region->end - start) / (long)PAGE_SIZE);
    can_save &= pread(map, entries, count * sizeof *entries, start / PAGE_SIZE * sizeof *entries) > 0;
    SavedPages pages = {start, 0};
    for (long i = 0; i < count && can_save; i++) {
      if (entries[i] & PAGE_IS_USED && !(entries[i] & PAGE_IS_FROM_FILE)) {
        pages.size += PAGE_SIZE;
        continue;
      }
      save_page_run(memory, pages);
      pages = (SavedPages){start + (i + 1) * PAGE_SIZE, 0};
    }
    save_page_run(memory, pages);
  }
}

static void restore_pages(const char **image) {
  SCOPED_FD memory = open_proc_file(threads, "mem", O_RDWR);
  SavedPages pages;
  for (; TAKE(image, pages), pages.size > 0; *image += pages.size) {
    if (write_memory(threads, pages.start, *image, pages.size)) continue;
    // The file is slower, but it ignores a page's protection, and extends the stack.
    if (pwrite(memory, *image, pages.size, pages.start) != pages.size) refuse("internal", "restoring memory: %m");
  }
}

static void shift_times(Thread *thread, long by) {
  if (thread->wake_at != NEVER) thread->wake_at += by;
  if (thread->progress.deadline != NEVER) thread->progress.deadline += by;
  if (thread->polls_since != 0) thread->polls_since += by;
}

static void save_thread(Thread *thread) {
  // Such a thread has yet to get the result of its call.
  if (EVENT_OF(thread->status) == PTRACE_EVENT_CLONE) resume(thread, PTRACE_SYSCALL);
  SavedThread saved = {.thread = *thread};
  load_registers(&saved.thread);
  shift_times(&saved.thread, -shared->started_at);
  struct iovec vectors = {saved.vectors, sizeof saved.vectors};
  can_save &= thread->signal_to_deliver == 0 && ptrace(PTRACE_GETREGSET, thread->tid, NT_X86_XSTATE, &vectors) == 0;
  saved.vector_size = (long)vectors.iov_len;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof saved.signal_mask, &saved.signal_mask);
  PUT(saved_image, saved);
}

static void create_thread(int tid) {
  set_last_pid(tid - 1);
  repeat_call(threads, (Syscall){SYS_clone, {THREAD_FLAGS}}, tid);
  await_first_stop(tid, threads->process)->registers = threads->registers;
}

static void restore_thread(Thread *thread, SavedThread *saved) {
  repeat_call(thread, (Syscall){SYS_set_tid_address, {saved->thread.tid_address}}, thread->tid);
  const Thread created = *thread;
  *thread = saved->thread;
  thread->next = created.next;
  thread->process = created.process;
  thread->status = created.status;
  thread->watched = created.watched;
  thread->watched_count = 0;
  // The kernel is in no call for this thread, so the link must enter the call again to run it.
  thread->progress.is_at_exit = true;
  shift_times(thread, shared->started_at);
  store_registers(thread);
  MUST(ptrace(PTRACE_SETREGSET, thread->tid, NT_X86_XSTATE, &(struct iovec){saved->vectors, saved->vector_size}));
  swap_signal_mask(thread, saved->signal_mask);
}

typedef struct {
  long age, last_pid;
  int thread_count;
  bool has_had_threads;
} SavedMachine;

bool save_snapshot(Queue *image) {
  SavedMachine machine = {shared->now - shared->started_at, read_last_pid(), threads->process->thread_count, has_had_threads};
  saved_image = image;
  can_save = machine.last_pid > 0;
  PUT(image, machine);
  FOR_EACH_THREAD(thread) {
    save_thread(thread);
  }
  save_journal(image, threads);
  for_each_region(threads, save_region);
  PUT(image, (SavedRegion){0});
  for_each_region(threads, save_pages);
  PUT(image, (SavedPages){0});
  if (!can_save) note_startup_end("memory", "");
  return can_save;
}

void restore_snapshot(const char *image) {
  SavedMachine machine;
  TAKE(&image, machine);
  SavedThread *saved = allocate(machine.thread_count * sizeof *saved);
  // The program's own code is about to be replaced.
  shared->call_and_trap = CALL_AND_TRAP;
  threads->registers.rip = SHARED_PAGE_ADDRESS + offsetof(SharedPage, call_and_trap);
  long scratch = (long)threads->registers.rsp - 2L * PATH_MAX;
  swap_signal_mask(threads, ~SIGNAL_BIT(SIGTRAP));
  for (int i = 0; i < machine.thread_count; i++) {
    TAKE(&image, saved[i]);
    if (i > 0) create_thread(saved[i].thread.tid);
  }
  set_last_pid(machine.last_pid);
  replay_journal(&image, scratch);
  restore_regions(&image, scratch);
  restore_pages(&image);
  for (int i = 0; i < machine.thread_count; i++) restore_thread(find_thread(saved[i].thread.tid), &saved[i]);
  free(saved);
  has_had_threads = machine.has_had_threads;
  shared->now = shared->started_at + machine.age;
}
