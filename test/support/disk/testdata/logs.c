// Write-ahead logs in several styles. stores.ts lists those that are correct, and the bugs of the others.
#include "server.h"
#include <linux/aio_abi.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/xattr.h>

// Whether the style's name has this word.
#define HAS(word) (strstr(style, word) != NULL)

enum { PAGE = 4096, SECTOR = 512, FILE_SIZE = PAGE + MAX_ELEMENTS * 700 };

// It spans sectors, and at times pages. Each word is the element plus one, so that zeros stand for no record.
typedef struct {
  unsigned checksum, words[174];
} Record;

static int file;
static char *mapping;

static unsigned checksum_of(const Record *record) {
  unsigned sum = 1;
  for (int i = 0; i < 174; i++) sum = sum * 31 + record->words[i];
  return sum;
}

// The first page is for a commit record.
static long offset_of(int index) { return PAGE + index * (HAS("aio") ? SECTOR : (long)sizeof(Record)); }

static void replace_file(void) {
  int temporary = MUST(creat("new", 0644));
  MUST(write(temporary, elements, count * sizeof *elements));
  MUST(fsync(temporary));
  MUST(rename("new", "log"));
  close(temporary);
  int folder = MUST(open(".", O_RDONLY));
  MUST(fsync(folder));
  close(folder);
}

// A sector is atomic, so it needs no checksum.
static void write_sector(const Record *record, long offset) {
  static char sector[SECTOR] __attribute__((aligned(SECTOR)));
  aio_context_t context = 0;
  int direct = MUST(open("log", O_WRONLY | O_DIRECT)), done = MUST(eventfd(0, 0));
  struct iocb block = {.aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = direct, .aio_offset = offset}, *blocks = &block;
  block.aio_buf = (long)memcpy(sector, record, SECTOR);
  block.aio_nbytes = SECTOR;
  block.aio_rw_flags = HAS("unsynced") ? 0 : RWF_DSYNC;
  block.aio_flags = IOCB_FLAG_RESFD;
  block.aio_resfd = done;
  struct io_event event;
  MUST(syscall(SYS_io_setup, 1, &context));
  MUST(syscall(SYS_io_submit, context, 1, &blocks));
  MUST(read(done, &event, sizeof(long)));
  MUST(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
  MUST(event.res);
  syscall(SYS_io_destroy, context);
  close(direct);
  close(done);
}

static void store_mapped(const Record *record, long offset) {
  for (int attempt = 0;; attempt++) {
    if (attempt == 0 || !HAS("retry")) memcpy(mapping + offset, record, sizeof *record);
    int result = msync(mapping + offset / PAGE * PAGE, offset % PAGE + sizeof *record, MS_SYNC);
    if (result == 0 || !(HAS("retry") || HAS("again"))) return (void)MUST(result);
  }
}

static void sync_log(void) {
  int result = HAS("syncfs") ? syncfs(file) : HAS("dsync") ? 0 : fdatasync(file);
  if (result < 0 && HAS("segfault")) *(volatile int *)NULL = 0;
  for (int i = 0; result < 0 && HAS("complaint") && i < 7; i++) fprintf(stderr, "attempt %d: cannot sync the log\n", i);
  if (!HAS("complaint")) MUST(result);
}

void store(void) {
  // As the C++ SDK of Antithesis does, this leaves the line in the buffer of stdio.
  if (HAS("buffered-assertion"))
    fputs(
        "{\"antithesis_assert\":{\"assert_type\":\"always\",\"message\":\"sorted\","
        "\"condition\":false,\"hit\":true,\"must_hit\":true}}\n",
        fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "w"));
  Record record;
  for (int i = 0; i < 174; i++) record.words[i] = elements[count - 1] + 1;
  record.checksum = checksum_of(&record);
  long offset = offset_of(count - 1);
  if (HAS("rename")) return replace_file();
  if (HAS("aio")) return write_sector(&record, offset);
  if (HAS("mmap")) return store_mapped(&record, offset);
  MUST(pwrite(file, &record, sizeof record, offset));
  if (!HAS("one-sync")) sync_log();
  if (!HAS("commit")) return;
  if (HAS("attribute")) MUST(fsetxattr(file, "user.count", &count, sizeof count, 0));
  else MUST(pwrite(file, &count, sizeof count, 0));
  MUST(fsync(file));
}

// Returns whether there is a further record, and adds its element.
static int read_record(int committed) {
  Record record = {0};
  long size = MUST(pread(file, &record, sizeof record, offset_of(count)));
  int is_valid = HAS("commit")        ? count < committed
                 : HAS("aio")         ? record.words[0] != 0
                 : HAS("no-checksum") ? size == sizeof record
                                      : size == sizeof record && record.checksum == checksum_of(&record);
  if (is_valid) elements[count++] = (int)record.words[HAS("aio") ? 126 : 173] - 1;
  return is_valid;
}

static void check_identity(void) {
  char name[2] = "";
  int identity = open("identity", O_RDONLY);
  if (identity >= 0 && (read(identity, name, 2) != 2 || name[0] != 'n')) fputs("the identity is empty\n", stderr), exit(1);
  if (identity >= 0) return;
  MUST(write(identity = MUST(creat("identity", 0644)), "n0", 2));
  if (!HAS("unsynced")) MUST(fsync(identity));
}

void recover(void) {
  if (HAS("identity")) check_identity();
  file = MUST(open("log", O_RDWR | O_CREAT | (HAS("dsync") ? O_DSYNC : 0), 0644));
  int committed = 0;
  if (HAS("attribute")) fgetxattr(file, "user.count", &committed, sizeof committed);
  else MUST(pread(file, &committed, sizeof committed, 0));
  if (HAS("rename")) count = MUST(read(file, elements, sizeof elements)) / sizeof *elements;
  else
    while (read_record(committed)) continue;
  if (HAS("preallocated") || HAS("mmap")) MUST(fallocate(file, 0, 0, FILE_SIZE));
  else if (!HAS("rename")) MUST(ftruncate(file, offset_of(count)));
  if (HAS("mmap")) mapping = (char *)MUST(mmap(NULL, FILE_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
  // After a failed sync, the last record may be only in the cache. After a crash, it may be unsynced.
  if (count > 0 && !HAS("trusting")) store();
  if (!HAS("unsynced-aio")) MUST(HAS("syncfs") ? syncfs(file) : fsync(file));
}
