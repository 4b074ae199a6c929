// The files that a program sees. Nothing that it writes outside its data folder reaches the host or another run.
#include <dirent.h>
#include <sys/mman.h>
#include <sys/mount.h>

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

static void mount_data_folder(int folder) {
  char source[32];
  snprintf(source, sizeof source, "/proc/self/fd/%d", folder);
  MUST(mkdir(DATA_FOLDER, 0700));
  require(mount(source, DATA_FOLDER, nullptr, MS_BIND, nullptr), "mounts", DATA_FOLDER);
  set_mount_attributes(DATA_FOLDER, (MountAttributes){.clear = READ_ONLY_ATTRIBUTE});
}

// If the kernel cannot do this, the folder stays read-only, and a program that writes there is refused.
static void mount_private_copy(const char *path, int number) {
  char upper[64];
  char work[64];
  char options[256];
  if (access(path, W_OK) == 0 || equals(path, "/")) return;
  SCOPED_FD lower = open(path, O_PATH);
  snprintf(upper, sizeof upper, LINK_FOLDER "/upper-%d", number);
  snprintf(work, sizeof work, LINK_FOLDER "/work-%d", number);
  snprintf(options, sizeof options, "lowerdir=/proc/self/fd/%d,upperdir=%s,workdir=%s,userxattr", lower, upper, work);
  MUST(mkdir(upper, 0777));
  MUST(mkdir(work, 0700));
  mount("overlay", path, "overlay", 0, options);
}

static bool needs_spare_home(void) {
  for (int i = 0; i < settings.environment.count; i++)
    if (equals(settings.environment.items[i], "HOME=" SPARE_HOME)) return true;
  // A home folder that contains a mount cannot be copied.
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
  for (int i = 0; i < settings.private_folders.count; i++) mount_private_copy(settings.private_folders.items[i], i);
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
