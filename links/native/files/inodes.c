// Identifies what a descriptor refers to. The link tracks no descriptors, so `dup`, `close` and `fork` need no stop.
#include <search.h>

#include "files/files.h"

Inode *changed_inodes;
static int last_inode_number;
static int highest_restored_number;

void skip_inode_numbers(void) { last_inode_number = MAX(FIRST_NUMBER_AFTER_STARTUP, highest_restored_number); }

static int compare_inodes(const void *a, const void *b) {
  const Inode *first = a;
  const Inode *second = b;
  if (first->device != second->device) return first->device < second->device ? -1 : 1;
  return (first->real_number > second->real_number) - (first->real_number < second->real_number);
}

Inode *inode_at(dev_t device, ino_t number) {
  static void *tree;
  Inode key = {.device = device, .real_number = number};
  Inode **found = tfind(&key, &tree, compare_inodes);
  if (found) return *found;
  Inode *inode = memcpy(allocate(sizeof key), &key, sizeof key);
  inode->number = ++last_inode_number;
  if (!tsearch(inode, &tree, compare_inodes)) refuse("internal", "tsearch: %m");
  return inode;
}

void restore_inodes(void) {
  int last = last_inode_number;
  for (int i = 0; i < settings.inodes.count; i++) {
    char *rest;
    int number = (int)strtol(settings.inodes.items[i], &rest, 10);
    long reserved = strtol(rest, &rest, 10);
    highest_restored_number = MAX(highest_restored_number, number);
    char path[PATH_MAX];
    struct stat status;
    snprintf(path, sizeof path, "%s/%s", DATA_FOLDER, rest + 1);
    if (lstat(path, &status) < 0) continue;
    Inode *inode = inode_at(status.st_dev, status.st_ino);
    inode->number = number;
    inode->reserved = reserved;
  }
  // A start-up must not depend on the data folder.
  last_inode_number = settings.has_startup ? last : MAX(last, highest_restored_number);
}

void report_inode(const char *path, long reserved) {
  char name[MAX_NAME];
  struct stat status;
  if (!format_stored_name(path, name) || lstat(path, &status) < 0) return;
  Inode *inode = inode_at(status.st_dev, status.st_ino);
  inode->reserved = reserved;
  send_frame("inode %d %ld %s", inode->number, reserved, name);
}

static void classify(Inode *inode, int fd, const struct stat *status) {
  char path[PATH_MAX];
  char name[MAX_NAME];
  inode->kind = ORDINARY;
  if (!S_ISREG(status->st_mode) && !S_ISDIR(status->st_mode)) return;
  read_descriptor_path(fd, path);
  // The path of a removed file ends with " (deleted)".
  if (!format_stored_name(path, name) || access(path, F_OK) < 0) return;
  inode->kind = STORED;
  send_frame("open %d %s", inode->number, name);
}

Inode *identify(int fd, struct stat *status) {
  if (fd < 0 || syscall(SYS_fstat, fd, status) < 0) return nullptr;
  Inode *inode = inode_at(status->st_dev, status->st_ino);
  if (inode->kind == UNSEEN) classify(inode, fd, status);
  return inode;
}

Inode *identify_anew(int fd, struct stat *status) {
  MUST(fstat(fd, status));
  Inode *inode = inode_at(status->st_dev, status->st_ino);
  if (inode->kind != OUTPUT) classify(inode, fd, status);
  return inode;
}

void capture_output(int fd, const char *frame) {
  struct stat status;
  Inode *inode = identify_anew(fd, &status);
  inode->kind = OUTPUT;
  inode->frame = frame;
}

void mark_changed(Inode *inode, int fd) {
  inode->modified_at = read_clock(shared, CLOCK_REALTIME);
  if (inode->kind != STORED) return;
  // The simulator keeps the real file's time for the next incarnation.
  struct timespec time = {inode->modified_at / SECOND, inode->modified_at % SECOND};
  futimens(fd, (struct timespec[]){time, time});
  if (inode->is_listed) return;
  inode->is_listed = true;
  inode->next_changed = changed_inodes;
  changed_inodes = inode;
}
