// The files that a program sees. Nothing that it writes outside its data folder reaches the host or another run.
#include <dirent.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/sendfile.h>

#include "files/files.h"

// From Linux 5.12. Older C libraries do not declare mount_setattr.
enum { MOUNT_SETATTR_CALL = 442, WHOLE_TREE = 0x8000, READ_ONLY_ATTRIBUTE = 1 };
typedef struct {
  uint64_t set, clear, propagation, user_namespace;
} MountAttributes;

int write_file(const char *path, const char *text) {
  SCOPED_FD fd = open(path, O_WRONLY | O_CREAT, 0644);
  return fd < 0 || write(fd, text, strlen(text)) < 0 ? -1 : 0;
}

static void set_mount_attributes(const char *path, MountAttributes attributes) {
  long result = syscall(MOUNT_SETATTR_CALL, AT_FDCWD, path, WHOLE_TREE, &attributes, sizeof attributes);
  require(result, "mounts", "mount_setattr");
}

void mount_empty(const char *path) { require(mount("tmpfs", path, "tmpfs", 0, "size=1g"), "mounts", path); }

static int bind_mount(int source, const char *path) {
  char name[32];
  snprintf(name, sizeof name, "/proc/self/fd/%d", source);
  return mount(name, path, nullptr, MS_BIND, nullptr);
}

static void mount_data_folder(int folder) {
  MUST(mkdir(DATA_FOLDER, 0700));
  require(bind_mount(folder, DATA_FOLDER), "mounts", DATA_FOLDER);
  set_mount_attributes(DATA_FOLDER, (MountAttributes){.clear = READ_ONLY_ATTRIBUTE});
}

// A larger file beside a mount is not copied, and stays read-only.
enum { MAX_COPIED_BYTES = 256 * 1024 };

static bool copy_file(int folder, const char *name, const char *path, const struct stat *status) {
  SCOPED_FD from = openat(folder, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  SCOPED_FD to = open(path, O_WRONLY | O_CREAT, 0600);
  if (from < 0 || to < 0 || status->st_size > MAX_COPIED_BYTES) return false;
  if (sendfile(to, from, nullptr, MAX_COPIED_BYTES) < 0) return false;
  return fchmod(to, status->st_mode & ALLPERMS) == 0 && futimens(to, (struct timespec[]){status->st_atim, status->st_mtim}) == 0;
}

static void mount_private_copy(int lower, const char *path);

// Other processes of the host may remove an entry at any time, so none of this has to succeed.
static void copy_entry(int folder, const char *name, const char *parent) {
  char path[PATH_MAX];
  struct stat status;
  SCOPED_FD entry = openat(folder, name, O_PATH | O_NOFOLLOW);
  if (entry < 0 || fstat(entry, &status) < 0 || snprintf(path, sizeof path, "%s/%s", parent, name) >= PATH_MAX) return;
  if (S_ISDIR(status.st_mode)) {
    if (mkdir(path, 0777) == 0) mount_private_copy(entry, path);
  } else if (S_ISLNK(status.st_mode)) {
    char target[PATH_MAX] = {};
    if (readlinkat(folder, name, target, sizeof target - 1) < 0 || symlink(target, path) < 0) return;
  } else if (!S_ISREG(status.st_mode)) {
    // As in an overlay, a socket or a named pipe is not connected to the host's.
    mknod(path, status.st_mode, 0);
  } else if (!copy_file(folder, name, path, &status)) {
    bind_mount(entry, path);
  }
}

// Mounts an overlay of `lower`. The kernel refuses that for a folder with a mount below it, as it refuses a plain bind mount,
// so such a folder is rebuilt entry by entry. Any other that has no overlay stays read-only, and a program that writes there is
// refused.
static void mount_private_copy(int lower, const char *path) {
  static int count;
  char upper[64];
  char work[64];
  char options[256];
  snprintf(upper, sizeof upper, LINK_FOLDER "/upper-%d", count);
  snprintf(work, sizeof work, LINK_FOLDER "/work-%d", count++);
  snprintf(options, sizeof options, "lowerdir=/proc/self/fd/%d,upperdir=%s,workdir=%s,userxattr", lower, upper, work);
  MUST(mkdir(upper, 0777));
  MUST(mkdir(work, 0700));
  if (mount("overlay", path, "overlay", 0, options) == 0 || bind_mount(lower, path) == 0) return;
  int readable = openat(lower, ".", O_RDONLY | O_DIRECTORY);
  if (readable < 0) return;
  DIR *folder = fdopendir(readable);
  if (!folder) refuse("internal", "fdopendir: %m");
  if (mount(upper, path, nullptr, MS_BIND, nullptr) == 0)
    for (const struct dirent *entry; (entry = readdir(folder));)
      if (!equals(entry->d_name, ".") && !equals(entry->d_name, "..")) copy_entry(lower, entry->d_name, path);
  closedir(folder);
}

static void make_private(const char *path) {
  if (access(path, W_OK) == 0 || equals(path, "/")) return;
  SCOPED_FD lower = open(path, O_PATH);
  mount_private_copy(lower, path);
}

static bool needs_spare_home(void) {
  for (int i = 0; i < settings.environment.count; i++)
    if (equals(settings.environment.items[i], "HOME=" SPARE_HOME)) return true;
  // The home folder may be missing, or on a file system that allows no overlay.
  return access(settings.home, W_OK) < 0;
}

// Gives the program another home folder, with links to the entries of the user's.
static void replace_home_folder(void) {
  MUST(mkdir(SPARE_HOME, 0700));
  for (int i = 0; i < settings.environment.count; i++)
    if (strncmp(settings.environment.items[i], "HOME=", strlen("HOME=")) == 0) settings.environment.items[i] = "HOME=" SPARE_HOME;
  DIR *home = opendir(settings.home);
  if (!home) return;
  SCOPED_FD spare = MUST(open(SPARE_HOME, O_PATH));
  for (const struct dirent *entry; (entry = readdir(home));) {
    char target[PATH_MAX];
    snprintf(target, sizeof target, "%s/%s", settings.home, entry->d_name);
    if (symlinkat(target, spare, entry->d_name) < 0 && errno != EEXIST) refuse("internal", "symlinkat: %m");
  }
  closedir(home);
}

void mount_file_systems(void) {
  const char *data_path = getenv("TOUCHSTONE_DATA_DIR");
  SCOPED_FD data = MUST(open(data_path ? data_path : "", O_PATH));
  umask(022);
  set_mount_attributes("/", (MountAttributes){.set = READ_ONLY_ATTRIBUTE, .propagation = MS_PRIVATE});
  require(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr), "mounts", "/proc");
  mount_empty("/run");
  MUST(mkdir("/run/tmp", 0777));
  MUST(mkdir("/run/lock", 0777));
  MUST(mkdir(LINK_FOLDER, 0700));
  mount_data_folder(data);
  mount_empty("/dev/shm");
  mount_machine_files();
  // ttyname would search the host's terminals, which come and go.
  if (settings.has_terminal && access("/dev/pts", F_OK) == 0) mount_empty("/dev/pts");
  for (int i = 0; i < settings.private_folders.count; i++) make_private(settings.private_folders.items[i]);
  if (settings.home && needs_spare_home()) replace_home_folder();
  if (settings.forwarders) MUST(symlink(settings.forwarders, "/run/bin"));
  restore_inodes();
  restore_named_pipes();
}

SharedPage *map_shared_page(int vdso) {
  SCOPED_FD file = MUST(open(VDSO_FILE, O_RDWR | O_CREAT, 0700));
  MUST(ftruncate(file, VDSO_SIZE));
  char *memory = (char *)MUST(mmap(nullptr, VDSO_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
  MUST(pread(vdso, memory, VDSO_CODE_SIZE, 0));
  return (SharedPage *)(memory + VDSO_CODE_SIZE);
}
