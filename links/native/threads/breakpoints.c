// Puts `int3` on the instructions that the simulator has found by decoding a file. Only the process's own copy changes.
#include "files/files.h"

enum { INT3 = 0xcc, MAX_INSTRUCTION_LENGTH = 15 };
enum {
  CPUID_SITE = 1,
  RDRAND_SITE,
  RDTSC_SITE,
  RDPID_SITE,
  LOCK_SITE,
  PAUSE_SITE,
  HOT_LOOP_SITE,
  POLL_SITE,
  POLL_AND_LOCK_SITE,
  INTERPRETER_SITE
};
enum { TURNS_PER_HOT_LOOP = 10, MAX_LIFTED_SITES = 16 };
// A `pause` that is passed this often without a long wait belongs to a bounded spin, and only costs time.
enum { MAX_NEEDLESS_PAUSES = 2000 };

bool has_had_threads;

// A record in the answer to `ask code`.
typedef struct {
  uint32_t offset, number;
  uint8_t kind, length;
  uint16_t needless_pauses;
} Site;

typedef struct Code {
  char path[PATH_MAX];
  int fd;
  Site *sites;
  long site_count;
} Code;

// A list with the newest mapping first, whose tail a child shares with its parent.
typedef struct CodeMapping {
  struct CodeMapping *next;
  const Code *code;
  long start, end, offset;
} CodeMapping;

static Code *ask_for_code(int fd) {
  Code *code = allocate(sizeof *code);
  read_descriptor_path(fd, code->path);
  send_payload(code->path, (long)strlen(code->path), "ask code");
  const Frame *answer = await_answer();
  code->sites = memcpy(allocate(answer->size), answer->payload, answer->size);
  code->site_count = answer->size / (long)sizeof(Site);
  code->fd = code->site_count > 0 ? MUST(dup(fd)) : -1;
  return code;
}

static void replace_byte(const Thread *thread, long address, uint8_t byte) {
  long word_address = address & ~7L;
  long word = ptrace(PTRACE_PEEKTEXT, thread->tid, word_address, 0);
  ((uint8_t *)&word)[address - word_address] = byte;
  MUST(ptrace(PTRACE_POKETEXT, thread->tid, word_address, word));
}

void plant_breakpoints(Thread *thread, int fd, const Region *region) {
  struct stat status;
  Inode *inode = identify(fd, &status);
  // The simulator cannot see a file that the program has written.
  if (!inode || !S_ISREG(status.st_mode) || inode->kind == STORED || inode->modified_at != 0) return;
  if (!inode->code) inode->code = ask_for_code(fd);
  const Code *code = inode->code;
  Image *image = &thread->process->image;
  CodeMapping *mapping = allocate(sizeof *mapping);
  *mapping = (CodeMapping){image->code, code, region->start, region->end, region->offset};
  image->code = mapping;
  for (long i = 0; i < code->site_count; i++) {
    const Site *site = &code->sites[i];
    long address = region->start + site->offset - region->offset;
    if (address < region->start || address >= region->end) continue;
    if (site->kind == INTERPRETER_SITE) {
      image->run_string = address;
      image->dispatch_table = address + (int32_t)site->number;
      continue;
    }
    if (site->kind >= LOCK_SITE && !has_had_threads) continue;
    if (site->kind == LOCK_SITE && startup_phase != STARTED) continue;
    replace_byte(thread, address, INT3);
  }
}

static int compare_sites(const void *a, const void *b) {
  uint32_t first = ((const Site *)a)->offset;
  uint32_t second = ((const Site *)b)->offset;
  return (first > second) - (first < second);
}

static const CodeMapping *find_mapping(const Thread *thread, long address) {
  const CodeMapping *mapping = thread->process->image.code;
  while (mapping && (address < mapping->start || address >= mapping->end)) mapping = mapping->next;
  return mapping;
}

const char *find_code_file(const Thread *thread, long address, long *offset) {
  const CodeMapping *mapping = find_mapping(thread, address);
  if (!mapping) return nullptr;
  *offset = address - mapping->start + mapping->offset;
  return mapping->code->path;
}

static Site *find_site(const Thread *thread, long address, uint8_t original[MAX_INSTRUCTION_LENGTH]) {
  const CodeMapping *mapping = find_mapping(thread, address);
  if (!mapping) return nullptr;
  const Code *code = mapping->code;
  Site key = {.offset = address - mapping->start + mapping->offset};
  Site *site = bsearch(&key, code->sites, code->site_count, sizeof key, compare_sites);
  if (site) MUST(pread(code->fd, original, MAX_INSTRUCTION_LENGTH, site->offset));
  return site;
}

// A loop that does work takes its locks at full speed, without these breakpoints.
static long lifted[MAX_LIFTED_SITES];
static int lifted_count;

void restore_poll_sites(Thread *thread) {
  for (; lifted_count > 0; lifted_count--) {
    uint8_t code[MAX_INSTRUCTION_LENGTH];
    long address = lifted[lifted_count - 1];
    // The thread may have ended, or have replaced its program.
    if (thread->state != DEAD && find_site(thread, address, code)) replace_byte(thread, address, INT3);
  }
}

// Returns whether the breakpoint stays.
static bool pass_poll_site(Thread *thread, Site *site, long address) {
  if (site->kind == POLL_AND_LOCK_SITE && !stall_at_site(thread, site->number)) site->kind = POLL_SITE;
  if (thread->process->image.counts_bytecodes) return site->kind != POLL_SITE;
  if (thread->state != READY || count_lock(thread)) return true;
  if (site->kind != POLL_SITE || lifted_count == MAX_LIFTED_SITES) return true;
  lifted[lifted_count++] = address;
  return false;
}

bool handle_breakpoint(Thread *thread) {
  Registers *registers = &thread->registers;
  long address = (long)registers->rip - 1;
  uint8_t code[MAX_INSTRUCTION_LENGTH];
  Site *site = find_site(thread, address, code);
  if (!site) return false;
  registers->rip = address;
  bool stays = true;
  switch (site->kind) {
    case CPUID_SITE: emulate_cpuid(registers); break;
    case RDRAND_SITE: emulate_rdrand(registers, code, site->length); break;
    case RDPID_SITE: emulate_rdpid(registers, code, site->length); break;
    case RDTSC_SITE: stays = emulate_rdtsc(thread, code); break;
    case PAUSE_SITE:
      registers->rip += site->length;
      site->needless_pauses = count_turns(thread, 1) || startup_phase != STARTED ? 0 : site->needless_pauses + 1;
      stays = site->needless_pauses < MAX_NEEDLESS_PAUSES;
      break;
    case HOT_LOOP_SITE:
      stays = emulate_lock_site(thread, code);
      count_turns(thread, TURNS_PER_HOT_LOOP);
      break;
    case POLL_SITE:
    case POLL_AND_LOCK_SITE: stays = emulate_lock_site(thread, code) && pass_poll_site(thread, site, address); break;
    default: stays = emulate_lock_site(thread, code) && stall_at_site(thread, site->number);
  }
  if (!stays) replace_byte(thread, address, code[0]);
  store_registers(thread);
  return true;
}
