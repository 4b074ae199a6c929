// Files in the private folders end with the incarnation. A program must not be blamed for losing what it kept there.
#include "files/files.h"

void report_scratch_file(const char *path) {
  bool is_in_run_folder = path_within(path, "/run") && !path_within(path, SPARE_HOME);
  if (is_in_run_folder || path_within(path, "/dev") || path_within(path, "/proc")) return;
  send_payload(path, (long)strlen(path), "scratch");
}

void refuse_lost_file(const Thread *thread, long folder, long address) {
  char path[PATH_MAX];
  if (settings.lost_files.count == 0 || !read_path(thread, folder, address, path) || access(path, F_OK) == 0) return;
  char resolved[PATH_MAX];
  const char *wanted = resolve_parent(memcpy(resolved, path, sizeof path)) ? resolved : path;
  for (int i = 0; i < settings.lost_files.count; i++)
    if (equals(wanted, settings.lost_files.items[i])) refuse("lost", "%s", wanted);
}
