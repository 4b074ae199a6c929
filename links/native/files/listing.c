// Lists a folder in the order of its names' hashes, as ext4 does, whatever the host's file system. The descriptor's
// position is the last hash returned, so entries can be added and removed between two calls.
#include <dirent.h>

#include "files/files.h"

// Every file system accepts positions below 2^31.
static long position_of(const struct dirent *entry) {
  return 3 + (long)(hash_bytes(0, entry->d_name, (long)strlen(entry->d_name)) >> 34);
}

static int compare_entries(const struct dirent **a, const struct dirent **b) {
  long difference = position_of(*a) - position_of(*b);
  return difference != 0 ? (int)difference : strcmp((*a)->d_name, (*b)->d_name);
}

// Fills the transfer buffer with the entries after `*position`, and returns their size.
static long pack_entries(struct dirent **entries, int count, const Inode *folder, long *position, long room) {
  long size = 0;
  long previous = 0;
  for (int i = 0; i < count; i++) {
    struct dirent *entry = entries[i];
    previous = MAX(position_of(entry), previous + 1);
    if (previous <= *position) continue;
    long used = (long)(offsetof(struct dirent, d_name) + strlen(entry->d_name));
    entry->d_reclen = roundup(used + 1, 8);
    if (size + entry->d_reclen > room) return size == 0 ? -EINVAL : size;
    entry->d_off = *position = previous;
    // Numbering the host's files would make all later numbers depend on what else is in their folder.
    entry->d_ino = folder->kind == STORED ? inode_at(folder->device, entry->d_ino)->number : previous;
    memcpy(memset(transfer_buffer() + size, 0, entry->d_reclen), entry, used);
    size += entry->d_reclen;
  }
  return size;
}

Outcome list_folder(Thread *thread, const long *args) {
  SCOPED_FD fd = borrow_descriptor(thread, args[0]);
  struct stat status;
  const Inode *folder = identify(fd, &status);
  if (!folder || !S_ISDIR(status.st_mode) || status.st_nlink == 0) return RUN;
  struct dirent **entries;
  long position = lseek(fd, 0, SEEK_CUR);
  int count = position < 0 ? -1 : scandirat(fd, ".", &entries, nullptr, compare_entries);
  if (count < 0) return finish_like(thread, count);
  long size = pack_entries(entries, count, folder, &position, (long)MIN((unsigned)args[2], MAX_TRANSFER));
  for (int i = 0; i < count; i++) free(entries[i]);
  free(entries);
  if (size > 0 && !write_memory(thread, args[1], transfer_buffer(), size)) return finish(thread, -EFAULT);
  MUST(lseek(fd, position, SEEK_SET));
  return finish(thread, size);
}
