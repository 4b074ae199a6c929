// Reports the files on which a program depends, so that its result can be kept while they are unchanged. The table of calls
// says which arguments name files. Before such a call runs, the link resolves each path as the kernel will, and reports
// every name that it visits. No reported path therefore leads through a symbolic link, even one that only this machine has.
#include "files/files.h"

// The first two are the kernel's limits.
enum { MAX_SYMLINKS = 40, MAX_INTERPRETERS = 5, REMEMBERED_REPORTS = 1 << 16 };

static const char *const USE_NAMES[] = {[FINDS] = "find", [LISTS] = "list", [READS_ATTRIBUTES] = "attributes"};

static void report_name(const char *path, FileUse use) {
  static uint64_t reported[REMEMBERED_REPORTS];
  long length = (long)strlen(path);
  uint64_t hash = hash_bytes(0, path, length) + use;
  if (path_within(path, DATA_FOLDER) || reported[hash % REMEMBERED_REPORTS] == hash) return;
  reported[hash % REMEMBERED_REPORTS] = hash;
  long previous = last_frame_at;
  send_payload(path, length, "ask lookup %s", USE_NAMES[use]);
  last_frame_at = previous;
  await_answer();
}

static void cut_last_name(char *path) {
  char *slash = strrchr(path, '/');
  if (slash) *slash = '\0';
}

void report_lookup(const char *path, FileUse use) {
  char pending[PATH_MAX];
  char target[PATH_MAX];
  char visited[PATH_MAX] = "";
  int symlinks = 0;
  snprintf(pending, sizeof pending, "%s", path);
  for (char *rest = pending, *name; (name = strsep(&rest, "/"));) {
    if (equals(name, "..")) cut_last_name(visited);
    if (equals(name, "") || equals(name, ".") || equals(name, "..")) continue;
    // From /dev/stdin, this would lead to the link's own descriptors.
    if (!join_path(visited, visited, name) || equals(visited, "/proc/self")) return;
    report_name(visited, FINDS);
    if (!read_link(visited, target)) {
      if (errno == EINVAL) continue;
      return;
    }
    if (++symlinks > MAX_SYMLINKS || !join_path(pending, target, rest ? rest : "")) return;
    rest = pending;
    if (target[0] == '/') visited[0] = '\0';
    else cut_last_name(visited);
  }
  report_name(visited[0] == '\0' ? "/" : visited, use);
}

// Replaces the path of a script with that in its first line, which the kernel opens by itself.
static bool find_interpreter(const Thread *thread, char path[PATH_MAX]) {
  char start[256] = "";
  char folder[32];
  struct stat status;
  SCOPED_FD script = stat(path, &status) == 0 && S_ISREG(status.st_mode) ? open(path, O_RDONLY) : -1;
  if (script < 0 || read(script, start, sizeof start - 1) < 0 || sscanf(start, "#!%255s", path) != 1) return false;
  snprintf(folder, sizeof folder, "/proc/%d/cwd", thread->tid);
  return path[0] == '/' || join_path(path, folder, path);
}

static void report_program(const Thread *thread, char path[PATH_MAX]) {
  int interpreters = 0;
  do report_lookup(path, FINDS);
  while (interpreters++ < MAX_INTERPRETERS && find_interpreter(thread, path));
}

void report_lookups(const Thread *thread) {
  Registers registers;
  if (ptrace(PTRACE_GETREGS, thread->tid, 0, &registers) < 0) return;
  Syscall call = read_call(&registers);
  const CallEntry *entry = find_call(call.number);
  if (!entry || !entry->files) return;
  char path[PATH_MAX];
  if (equals(entry->files, "d")) {
    snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->tid, (int)call.args[0]);
    report_lookup(path, entry->use);
  }
  for (int i = 0; entry->files[i] != '\0'; i++) {
    long folder = i > 0 && entry->files[i - 1] == 'd' ? call.args[i - 1] : AT_FDCWD;
    if (entry->files[i] != 'p' || !read_path(thread, folder, call.args[i], path)) continue;
    if (entry->use == EXECUTES) report_program(thread, path);
    else report_lookup(path, entry->use);
  }
}
