// Decides when a start-up ends, and whether it is restored from a snapshot or recorded for one.
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>

#include "startup/startup.h"

// With fewer calls, starting is about as fast as restoring.
#define SHORTEST_SAVED_STARTUP (200 * MICROSECOND)

// A frame of the lockstep protocol holds at most 64 MiB.
#define PART_SIZE (32L << 20)

StartupPhase startup_phase;
bool is_recording;

static long true_wall_offset;
// A program may be started by another, such as a shell. A snapshot begins with the number of the `exec` that it follows.
static long exec_count;
static char *stored_image;
static long stored_size;
// For each write: the name of its frame with a zero byte, the size, and the bytes.
static Queue recorded_output;
// For each file that the program has inspected: its path with a zero byte, and a SeenFile.
static Queue recorded_files;
static const char *end_cause = "wait";
static char end_detail[PATH_MAX + 64];

void ask_for_snapshot(void) {
  send_payload("", 0, "ask snapshot");
  const Frame *answer = await_answer();
  is_recording = answer->size == 0;
  if (is_recording || equals(answer->payload, "-")) return;
  SCOPED_FD file = open(answer->payload, O_RDONLY);
  // Another worker may just have removed it to make room.
  if (file < 0) return;
  stored_size = MUST(lseek(file, 0, SEEK_END));
  stored_image = (char *)MUST(mmap(nullptr, stored_size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, file, 0));
}

void begin_startup(void) {
  startup_phase = STARTING;
  shared->uptime_offset = settings.uptime - shared->started_at;
  true_wall_offset = shared->wall_offset;
  shared->wall_offset -= settings.head_start;
  // This is no time that a run has, so that a program which depends on it shows that in every run.
  if ((is_recording || stored_image) && !settings.has_dated_snapshot)
    shared->wall_offset = settings.epoch - SECOND - shared->started_at;
}

void note_startup_end(const char *cause, const char *detail) {
  end_cause = cause;
  snprintf(end_detail, sizeof end_detail, "%s", detail);
}

static void note_call(const char *cause, const Thread *thread, Syscall call) {
  char path[PATH_MAX];
  bool has_folder = call.number == SYS_openat || call.number == SYS_newfstatat || call.number == SYS_mkdirat;
  bool has_path = has_folder || call.number == SYS_open || call.number == SYS_stat || call.number == SYS_lstat ||
                  call.number == SYS_mkdir || call.number == SYS_access || call.number == SYS_statfs;
  end_cause = cause;
  if (has_path && read_path(thread, has_folder ? call.args[0] : AT_FDCWD, call.args[has_folder], path))
    snprintf(end_detail, sizeof end_detail, "%s %s", name_of_call(call.number), path);
  else note_startup_end(cause, name_of_call(call.number));
}

// The program has had no effect yet, so the incarnation begins again. No run then depends on whether it was the one to record.
[[noreturn]] static void hand_over_snapshot(const Queue *image) {
  for (long at = 0; at < image->end; at += PART_SIZE) {
    send_payload(image->bytes + at, MIN(PART_SIZE, image->end - at), "ask part");
    await_answer();
  }
  send_payload(end_detail, (long)strlen(end_detail), "ask keep %s", end_cause);
  await_answer();
  _exit(0);
}

void record_call(const Thread *thread, Syscall call, long result) {
  // Before the first `exec`, the process runs the link's own code.
  if (exec_count == 0 || add_to_journal(thread, call, result)) return;
  note_call("unsaved", thread, call);
  hand_over_snapshot(&(Queue){0});
}

void record_output(const char *frame, const char *bytes, long size) {
  enqueue(&recorded_output, frame, (long)strlen(frame) + 1);
  PUT(&recorded_output, size);
  enqueue(&recorded_output, bytes, size);
}

// Returns the rest of the image.
static const char *repeat_output(const char *image) {
  while (*image != '\0') {
    const char *frame = image;
    long size;
    image += strlen(frame) + 1;
    TAKE(&image, size);
    send_payload(image, size, "%s", frame);
    image += size;
  }
  return image + 1;
}

typedef struct {
  int number;
  bool is_link;
} SeenFile;

void record_inode_number(const char *path, const struct stat *status) {
  SeenFile file = {(int)status->st_ino, S_ISLNK(status->st_mode)};
  static bool is_recorded[FIRST_NUMBER_AFTER_STARTUP];
  // The files of the data folder have higher numbers, from the simulator.
  if (path[0] != '/' || file.number >= FIRST_NUMBER_AFTER_STARTUP || is_recorded[file.number]) return;
  is_recorded[file.number] = true;
  enqueue(&recorded_files, path, (long)strlen(path) + 1);
  PUT(&recorded_files, file);
}

// The program may compare a file with one that it has seen, as the dynamic linker does. Returns the rest of the image.
static const char *restore_inode_numbers(const char *image) {
  while (*image != '\0') {
    const char *path = image;
    SeenFile file;
    struct stat status;
    image += strlen(path) + 1;
    TAKE(&image, file);
    if (fstatat(AT_FDCWD, path, &status, file.is_link ? AT_SYMLINK_NOFOLLOW : 0) == 0)
      inode_at(status.st_dev, status.st_ino)->number = file.number;
  }
  return image + 1;
}

void continue_startup_after_exec(void) {
  exec_count++;
  clear_journal();
  clear_queue(&recorded_output);
  if (!stored_image || memcmp(stored_image, &exec_count, sizeof exec_count) != 0) return;
  restore_snapshot(restore_inode_numbers(repeat_output(stored_image + sizeof exec_count)));
  munmap(stored_image, stored_size);
  startup_phase = ENDING;
}

bool is_stored_path(const Thread *thread, long folder, long address) {
  char path[PATH_MAX];
  if (settings.is_as_installed || !read_path(thread, folder, address, path)) return false;
  const char *rest = path_within(path, DATA_FOLDER);
  // Shells and runtimes make sure that their working directory exists.
  if (rest) return *rest != '\0' && !equals(rest, "/.");
  return path_within(path, "/proc") && strstr(path, "/cwd/");
}

bool is_pipe_or_eventfd(const Thread *thread, long fd) {
  struct stat status;
  SCOPED_FD copy = borrow_descriptor(thread, fd);
  if (copy < 0 || syscall(SYS_fstat, copy, &status) < 0) return false;
  return (S_ISFIFO(status.st_mode) || (status.st_mode & S_IFMT) == 0) && inode_at(status.st_dev, status.st_ino)->kind != OUTPUT;
}

static bool opens_fixed_file(const Thread *thread, long folder, long address, long flags) {
  char path[PATH_MAX];
  if (flags & (O_ACCMODE | O_CREAT | O_TRUNC) || is_stored_path(thread, folder, address)) return false;
  if (!read_path(thread, folder, address, path)) return true;
  return path_within(path, DATA_FOLDER) ? settings.is_as_installed : !is_generated_file(path);
}

// Returns whether a call neither depends on the run nor shows outside the process.
static bool belongs_to_startup(const Thread *thread, const long *args) {
  switch (thread->call.number) {
    case SYS_open: return opens_fixed_file(thread, AT_FDCWD, args[0], args[1]);
    case SYS_openat: return opens_fixed_file(thread, args[0], args[1], args[2]);
    case SYS_stat:
    case SYS_lstat: return !is_stored_path(thread, AT_FDCWD, args[0]);
    case SYS_newfstatat: return !is_stored_path(thread, args[0], args[1]);
    case SYS_mmap: return !(args[3] & MAP_SHARED) || !(args[2] & PROT_WRITE || args[3] & MAP_ANONYMOUS);
    case SYS_clone: return args[0] & CLONE_THREAD;
    case SYS_exit: return thread->tid != first_pid;
    case SYS_write: return is_pipe_or_eventfd(thread, args[0]);
    case SYS_ioctl: return (unsigned)args[1] == TCGETS;
    default: return is_startup_call(thread->call.number);
  }
}

void check_startup_call(const Thread *thread) {
  const long *args = thread->call.args;
  if (belongs_to_startup(thread, args) || is_harmless_call(thread, args)) return;
  startup_phase = ENDING;
  note_call("call", thread, thread->call);
}

// An empty name ends the list.
static void save_list(Queue *image, Queue *list) {
  enqueue(list, "", 1);
  enqueue(image, list->bytes, list->end);
}

void end_startup(void) {
  if (exit_code < 0) remove_bytecode_counter();
  if (is_recording) {
    Queue image = {0};
    PUT(&image, exec_count);
    save_list(&image, &recorded_output);
    save_list(&image, &recorded_files);
    bool is_worthwhile = exit_code < 0 && shared->now >= shared->started_at + SHORTEST_SAVED_STARTUP;
    if (!is_worthwhile || !save_snapshot(&image)) image.end = 0;
    hand_over_snapshot(&image);
  }
  if (exit_code >= 0) return;
  // The rest removes what still differs between a process that has run and one that was restored.
  startup_phase = STARTED;
  shared->wall_offset = true_wall_offset;
  shared->uptime_offset += settings.head_start;
  shared->has_threads = threads->next != nullptr;
  seed_randomness(settings.seed);
  start_scheduler();
  plant_in_process(threads);
  skip_inode_numbers();
  FOR_EACH_THREAD(thread) {
    if (thread->state == POLLING) thread->state = READY;
    thread->spun_at = thread->busy_since = 0;
  }
  last_frame_at = shared->now;
}
