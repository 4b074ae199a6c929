// Files. A change in the data folder happens for real, and is reported to the simulator, whose disk decides what a crash loses.
#pragma once
#include <linux/aio_abi.h>
#include <sys/uio.h>

#include "calls/calls.h"

#define PAGE_BYTES ((long)PAGE_SIZE)

// What the link knows about a file, folder, pipe or socket.
typedef struct Inode {
  dev_t device;
  ino_t real_number;
  int number;  // What the program sees, and the handle in frames.
  enum {
    UNSEEN,
    ORDINARY,
    STORED,  // In the data folder.
    OUTPUT,  // Writes become frames.
  } kind;
  const char *frame;  // That of an OUTPUT.
  long modified_at;   // By the wall clock, or 0 if the incarnation has not changed it.
  long reserved;      // The size up to which fallocate has reserved space.
  bool is_listed, is_terminal;
  struct Inode *next_changed;
  struct Code *code;
  struct MappedFile *mapping;
  struct Socket *socket;
} Inode;

// inodes.c
Inode *inode_at(dev_t device, ino_t number);
// A start-up sees fewer files than this.
enum { FIRST_NUMBER_AFTER_STARTUP = 100000 };
// Continues the numbers at a fixed one, whichever files have been seen.
void skip_inode_numbers(void);
// Gives the entries of the data folder the numbers and the reserved space that they had in the previous incarnation.
void restore_inodes(void);
// Has the simulator keep those two for a resolved path. It must follow the frame that creates the entry.
void report_inode(const char *path, long reserved);
// Returns NULL for an invalid descriptor. A stored file gets its handle when it is first seen.
Inode *identify(int fd, struct stat *status);
// The same for a file that may be new, and have the number of a removed one.
Inode *identify_anew(int fd, struct stat *status);
void capture_output(int fd, const char *frame);
// The stored files and folders that the incarnation has changed.
extern Inode *changed_inodes;
void mark_changed(Inode *inode, int fd);

// paths.c
enum { MAX_NAME = 3 * PATH_MAX };
bool read_link(const char *link, char target[PATH_MAX]);
// `folder` and `name` may lie in `path`. Returns false if the result is too long.
bool join_path(char path[PATH_MAX], const char *folder, const char *name);
void read_descriptor_path(int fd, char path[PATH_MAX]);
// Reads a path that is relative to the descriptor `folder`, and makes it absolute. Returns false if the call must fail.
bool read_path(const Thread *thread, long folder, long address, char path[PATH_MAX]);
// Resolves all but the last component. Returns false if their folder does not exist.
bool resolve_parent(char path[PATH_MAX]);
// Returns the rest of a path inside `folder`, which is empty or begins with a slash, or NULL.
const char *path_within(const char *path, const char *folder);
// Formats a resolved path for a frame. Returns false if it is outside the data folder.
bool format_stored_name(const char *path, char name[MAX_NAME]);

// lookups.c
// Reports the names outside the data folder to which an absolute path leads. Only the last one has this use.
void report_lookup(const char *path, FileUse use);

// scratch.c
// Notes that the program writes to a resolved path outside its data folder.
void report_scratch_file(const char *path);
// Refuses a program that looks for a file which it would still have on a real machine.
void refuse_lost_file(const Thread *thread, long folder, long address);

// machine-files.c
void mount_machine_files(void);
// Returns whether another file stands in for this one. Its path is then in `shared->path`.
bool replace_machine_file(const char *path);
// Creates such a replacement, if the path is that of one whose text is in the settings.
void write_fixed_file(const char *replacement);
// Returns whether the replacement depends on the state of the machine.
bool is_generated_file(const char *path);
bool is_hidden_in_proc(const char *path);
// Tells the simulator if the program has looked for a file of /proc or /sys that only the host has.
void report_if_hidden(const char *path);

// pipes.c
void restore_named_pipes(void);
// Must follow the creation or the removal of one.
void report_named_pipe(const char *path);
bool is_named_pipe(const char *path);
// `path_index` is the position of the path among the arguments. A call that has waited goes on with await_other_end.
Outcome open_named_pipe(Thread *thread, const char *path, int path_index, int flags);
Outcome await_other_end(Thread *thread);

// opening.c
Handler open_file;

// names.c
// Performs a call that changes `path`, and refuses the program if that is one of the host's files.
long perform_change(Thread *thread, const char *path);
void mark_parent_changed(const char *path);
Handler make_folder, make_node, remove_name, rename_file, link_file, make_symlink;

// status.c
void start_file_times(void);
Handler get_status, set_file_times, get_file_system_status;

// terminal.c
void mark_as_terminal(int fd);
void show_as_terminal(struct stat *status);
// Writes one line to an empty pipe, because a read from a terminal never returns more.
void type_next_line(Queue *input, int fd);
Handler control_terminal;

// listing.c
Handler list_folder;

// transfers.c
// A read or write moves at most this many bytes, which fit into a frame.
#define MAX_TRANSFER (64UL << 20)
// The arguments of any call that reads or writes.
typedef struct {
  struct iovec parts[IOV_MAX];
  int part_count;
  long size;
  long offset;  // -1 for the descriptor's position.
  int flags;    // Those of send(2) and recv(2).
  bool needs_socket, has_control;
  long header;  // The address of a msghdr, or 0.
  long address, address_length, address_length_at;
} Transfer;
char *transfer_buffer(void);
// Returns false if the call is invalid.
bool decode_transfer(const Thread *thread, Transfer *transfer);
bool decode_aio_transfer(const Thread *thread, const struct iocb *block, Transfer *transfer);
// Whether O_DIRECT rejects a transfer on a regular file.
bool is_misaligned(int fd, const struct stat *status, const Transfer *transfer, bool writes);
// These copy between the transfer buffer and the program's buffers, after what the call has already transferred.
bool gather_bytes(const Thread *thread, const Transfer *transfer, long size);
bool scatter_bytes(const Thread *thread, const Transfer *transfer, long size);
Outcome finish_transfer(Thread *thread, const Transfer *transfer, long size);
bool may_block(int fd, const Transfer *transfer);

// reading.c
Handler read_descriptor;

// writing.c
Handler write_descriptor, copy_from_file;

// contents.c
// Fails a call that needs space on the full disk.
Outcome deny_space(Thread *thread);
// Writes the transfer buffer to a regular file. Returns the count or a negative errno.
long write_buffer(int fd, const struct stat *status, long offset, long size);
// The same as the result of a call, which also waits for the sync of O_DSYNC.
Outcome write_regular_file(Thread *thread, int fd, const struct stat *status, long offset, long size);
Handler truncate_file, allocate_space;

// attributes.c
Handler change_attribute;

// aio.c
Handler create_aio_context, destroy_aio_context, submit_aio, await_aio, cancel_aio;

// syncs.c
// Whether a sync has failed, in any incarnation. It is false without `shared_sync_errors`.
bool has_failed_sync(void);
// Reports what must precede the sync of a file or folder. Returns false if the simulated disk does not have it.
bool prepare_sync(Inode *inode, int fd, const struct stat *status);
typedef void SyncHandler(long context, bool has_succeeded);
// Syncs a file or folder, or with NULL the whole disk. Errors are reported through `fd`, which may be -1.
void request_sync(const Inode *inode, int fd, SyncHandler *handler, long context);
// The same, and holds the thread until the end.
void begin_sync(Thread *thread, const Inode *inode, int fd);
void complete_sync(int id, bool has_succeeded);
void report_volatile_sync(int fd);
Handler sync_file, sync_everything;

// sync-errors.c. NULL stands for the whole disk.
void spread_sync_error(const Inode *failed);
// Returns whether a description has yet to learn of a failed sync, and clears that.
bool take_sync_error(int fd, const Inode *synced);

// store-watches.c
// The thread must be stopped in a call that has its result. Returns NULL if the kernel cannot watch.
struct StoreWatch *watch_stores(Thread *thread, const Region *region);
bool overlaps_watch(const struct StoreWatch *watch, const Region *region);
void end_watch(struct StoreWatch **watch);
// Reports the pages in a range that may have had a store since the last call. Without a watch, those are all.
void report_dirty_pages(const struct StoreWatch *watch, const Inode *inode, long start, long end);

// mappings.c
// Before a sync, reports what the program has stored through memory maps in a range of a file, or with NULL of all files.
void report_stores(const Inode *inode, long start, long end);
// Watches the mappings of a thread's process. Call it before the program learns of the first failed sync.
void watch_mappings(Thread *thread);
// Returns the description through which msync reports errors, or -1.
int descriptor_of_mapping(const Inode *inode);
void report_all_stores(void);
// Notes that a system call has changed a range of a file.
void forget_pages(Inode *inode, long start, long end);
Handler map_file, make_writable, sync_mapping;

// locks.c
Handler lock_file, lock_range;
