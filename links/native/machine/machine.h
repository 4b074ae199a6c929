// What all parts of the link share. Each incarnation runs in a new process, so state that lasts as long is never freed.
#pragma once
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "vdso/shared-page.h"

#define NEVER LONG_MAX
#define DATA_FOLDER "/run/data"
#define LINK_FOLDER "/run/touchstone"
#define SPARE_HOME "/run/home"
#define VDSO_FILE LINK_FOLDER "/vdso"
#define COUNT_OF(array) ((int)(sizeof(array) / sizeof *(array)))
#define FORMATS(index) __attribute__((format(printf, index, (index) + 1)))

// incarnation.c
extern SharedPage *shared;
extern bool is_healed;
extern bool is_disk_full;
// Serves one incarnation as process 1 of a new PID namespace. Returns false if the simulator has closed the input.
bool serve_incarnation(int vdso);

// frames.c
enum { MAX_FRAME_WORDS = 16 };
typedef struct {
  char line[512];
  const char *words[MAX_FRAME_WORDS];  // Without the length. Unused ones are empty.
  char *payload;                       // Followed by a zero byte.
  long size;
} Frame;
void open_frames(const char *input_path, const char *output_path);
// Sends the buffered frames and waits for one, which replaces the contents of `frame`. Returns false at the end of the input.
bool receive_frame(Frame *frame);
bool read_frame(FILE *input, Frame *frame);
void send_frame(const char *format, ...) FORMATS(1);
void send_payload(const void *payload, long size, const char *format, ...) FORMATS(3);
// The machine's time at the last frame.
extern long last_frame_at;
void flush_frames(void);
// Waits for the answer to a question. It stays valid until the next one.
const Frame *await_answer(void);
// Sends a question and returns its answer. It has no effect on the machine, so it does not delay the frames of its step.
const Frame *ask_simulator(const char *question);
// The process whose call is being served, or 0.
extern int calling_pid;
// Returns the name of its executable as one word, or "-". It stays valid until the next call.
const char *name_calling_program(void);
// Ends the link. README.md lists the codes.
[[noreturn]] void refuse(const char *code, const char *format, ...) FORMATS(2);
// Returns the result of a call, or refuses the program if that is -1.
long require(long result, const char *code, const char *step);
#define MUST(call) require((long)(call), "internal", #call)

// settings.c
typedef struct {
  char **items;  // Followed by nullptr, unless there are none.
  int count;
} Strings;
typedef struct {
  uint64_t seed, startup_seed;
  long uptime, head_start, epoch, timer_slack, max_busy_calls, max_cpu_time, max_memory;
  int cores, real_core;
  bool has_terminal, has_startup, uses_snapshots, has_dated_snapshot, is_as_installed, reports_lookups;
  const char *hostname, *address, *cwd, *home, *forwarders;
  Strings arguments, environment, private_folders, files, sys_files, pipes, inodes, outputs, lost_files, stalled_calls;
  Strings blobs, redirects;
} Settings;
extern Settings settings;
void parse_settings(const Frame *start);

// mounts.c
void mount_file_systems(void);
void mount_empty(const char *path);
SharedPage *map_shared_page(int vdso);
// Returns -1 on failure.
int write_file(const char *path, const char *text);

// launch.c
// Starts the program, stopped before its first instruction, and returns its process ID.
int launch_program(void);
// The next process or thread gets the ID after this one. Reading returns 0 on a kernel that cannot do that.
void set_last_pid(long pid);
long read_last_pid(void);
void append_to_stdin(const char *bytes, long size);
// Passes on what did not fit into the pipe before.
void refill_stdin(void);

// network/interfaces.c
// Enters the network namespace that all incarnations share.
void create_interfaces(void);

// random.c
void seed_randomness(uint64_t seed);
// Returns a number below `count` for a decision of the link. The program's own random bytes do not affect it.
long choose(long count);
void fill_randomly(void *bytes, long size);
uint64_t hash_bytes(uint64_t hash, const void *bytes, long size);

// containers.c
void *allocate(size_t size);
void *resize(void *block, size_t size);
typedef struct {
  char *bytes;
  long start, end, capacity;
} Queue;
void enqueue(Queue *queue, const char *bytes, long size);
// Writes as much as the descriptor takes at once. Returns the count, or -1 after discarding what can never be written.
long write_queue(Queue *queue, int fd);
void clear_queue(Queue *queue);

static inline bool equals(const char *a, const char *b) { return strcmp(a, b) == 0; }
static inline long parse_number(const char *text) { return strtol(text, nullptr, 10); }

static inline void close_scoped(const int *fd) {
  if (*fd >= 0) close(*fd);
}
// Declares a descriptor that is closed at the end of its block.
#define SCOPED_FD __attribute__((cleanup(close_scoped))) int
