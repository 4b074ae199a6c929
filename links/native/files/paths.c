// Resolves the program's paths. The link is in the same mount namespace.
#include <ctype.h>

#include "files/files.h"

bool read_link(const char *link, char target[PATH_MAX]) {
  long length = readlink(link, target, PATH_MAX - 1);
  target[MAX(length, 0)] = '\0';
  return length > 0;
}

void read_descriptor_path(int fd, char path[PATH_MAX]) {
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  read_link(link, path);
}

bool join_path(char path[PATH_MAX], const char *folder, const char *name) {
  char joined[PATH_MAX];
  int length = snprintf(joined, sizeof joined, "%s/%s", equals(folder, "/") ? "" : folder, name);
  if (length >= PATH_MAX) return false;
  memcpy(path, joined, length + 1);
  return true;
}

// In the link, /proc/self and /dev/fd would lead to the link's own descriptors.
static bool replace_self(const Thread *thread, char path[PATH_MAX]) {
  char folder[32];
  const char *rest = path_within(path, "/proc/self");
  int id = rest ? thread->process->pid : thread->tid;
  if (!rest) rest = path_within(path, "/proc/thread-self");
  if (path_within(path, "/dev/fd")) rest = path_within(path, "/dev");
  if (!rest || *rest == '\0') return true;
  snprintf(folder, sizeof folder, "/proc/%d", id);
  return join_path(path, folder, rest + 1);
}

bool read_path(const Thread *thread, long folder, long address, char path[PATH_MAX]) {
  char link[64];
  char base[PATH_MAX];
  if (!read_string(thread, address, path)) return false;
  if (path[0] == '/') return replace_self(thread, path);
  if ((int)folder == AT_FDCWD) snprintf(link, sizeof link, "/proc/%d/cwd", thread->tid);
  else snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, (int)folder);
  return read_link(link, base) && base[0] == '/' && join_path(path, base, path);
}

bool resolve_parent(char path[PATH_MAX]) {
  char parent[PATH_MAX];
  for (size_t length = strlen(path); length > 1 && path[length - 1] == '/'; length--) path[length - 1] = '\0';
  char *slash = strrchr(path, '/');
  if (slash == path) return true;
  *slash = '\0';
  return realpath(path, parent) && join_path(path, parent, slash + 1);
}

const char *path_within(const char *path, const char *folder) {
  size_t length = strlen(folder);
  return strncmp(path, folder, length) == 0 && (path[length] == '\0' || path[length] == '/') ? path + length : nullptr;
}

bool format_stored_name(const char *path, char name[MAX_NAME]) {
  const char *rest = path_within(path, DATA_FOLDER);
  if (!rest) return false;
  for (const char *at = *rest == '\0' ? "." : rest + 1; *at != '\0'; at++) {
    unsigned char byte = *at;
    if (isalnum(byte) || strchr("/._-", byte)) *name++ = *at;
    else name += snprintf(name, 4, "%%%02X", byte);
  }
  *name = '\0';
  return true;
}
