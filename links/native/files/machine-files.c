// The files that describe the machine, such as those of /proc and /sys. The host's differ between runs, so they are replaced
// or hidden. A replacement is written only when the program opens it, which keeps the start of a machine cheap.
#include "files/files.h"

#define FIXED_FILE_PREFIX LINK_FOLDER "/file-"
#define GENERATED_FILE LINK_FOLDER "/generated"
#define RESIDENT_SIZE "65536 kB"
enum { RESIDENT_PAGES = 16384 };

// What is the same in every run, under /proc/self and under /proc.
static const char *const STEADY_PROCESS_FILES[] = {"/fd",   "/maps",    "/exe",    "/cwd",      "/cmdline",
                                                   "/comm", "/environ", "/limits", "/net/route"};
static const char *const STEADY_KERNEL_FILES[] = {"/sys/net",
                                                  "/sys/vm/overcommit_memory",
                                                  "/sys/kernel/hostname",
                                                  "/sys/kernel/osrelease",
                                                  "/sys/kernel/sem",
                                                  "/sys/kernel/shmall",
                                                  "/sys/kernel/shmmax",
                                                  "/net/if_inet6",
                                                  "/net/route",
                                                  "/version"};

static int host_sys_folder;

// Skips a component that names a process or thread. Returns NULL if there is none.
static const char *skip_process(const char *path) {
  const char *rest = path_within(path, "/self");
  if (!rest) rest = path_within(path, "/thread-self");
  size_t digits = *path == '/' ? strspn(path + 1, "0123456789") : 0;
  return digits > 0 ? path + 1 + digits : rest;
}

// Returns what follows the process and thread in a path under /proc, or NULL if it is not about a process.
static const char *find_process_file(const char *path) {
  const char *rest = path_within(path, "/proc");
  if (rest) rest = skip_process(rest);
  const char *task = rest ? path_within(rest, "/task") : nullptr;
  if (!task) return rest;
  return *task == '\0' ? task : skip_process(task);
}

static bool is_within_any(const char *path, const char *const *folders, int count) {
  for (int i = 0; i < count; i++)
    if (path_within(path, folders[i])) return true;
  return *path == '\0';
}

bool is_hidden_in_proc(const char *path) {
  const char *rest = find_process_file(path);
  if (rest) return !is_within_any(rest, STEADY_PROCESS_FILES, COUNT_OF(STEADY_PROCESS_FILES));
  rest = path_within(path, "/proc");
  return rest && !is_within_any(rest, STEADY_KERNEL_FILES, COUNT_OF(STEADY_KERNEL_FILES));
}

void report_if_hidden(const char *path) {
  const char *rest = path_within(path, "/sys");
  bool is_hidden = rest ? access(path, F_OK) < 0 && faccessat(host_sys_folder, rest + 1, F_OK, 0) == 0
                        : is_hidden_in_proc(path) && access(path, F_OK) == 0;
  if (!is_hidden) return;
  char name[PATH_MAX];
  rest = find_process_file(path);
  int length = snprintf(name, sizeof name, "%s%s", rest ? "/proc/self" : "", rest ? rest : path);
  // The frame has no effect on the machine, so it does not delay the others of its step.
  long previous = last_frame_at;
  send_payload(name, MIN(length, PATH_MAX - 1), "hidden %s %ld", name_calling_program(), shared->now);
  last_frame_at = previous;
}

// A setting for a file is its path, a line feed and its text. Afterwards it is only the path, and the text follows its end.
static void split_off_texts(const Strings *files) {
  for (int i = 0; i < files->count; i++) files->items[i][strcspn(files->items[i], "\n")] = '\0';
}

static const char *text_of_file(const char *setting) { return setting + strlen(setting) + 1; }

static void write_with_folders(char *path, const char *text) {
  if (write_file(path, text) == 0) return;
  for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
    *slash = '\0';
    mkdir(path, 0755);
    *slash = '/';
  }
  // A path that ends with a slash is an empty folder.
  if (path[strlen(path) - 1] != '/') MUST(write_file(path, text));
}

static void write_blob(char *path, const char *digits) {
  write_with_folders(path, "");
  FILE *out = fopen(path, "w");
  if (!out) refuse("internal", "fopen: %m");
  for (; digits[0] && digits[1]; digits += 2) fputc((int)strtol((char[]){digits[0], digits[1], '\0'}, nullptr, 16), out);
  fclose(out);
}

void mount_machine_files(void) {
  host_sys_folder = open("/sys", O_PATH);
  mount_empty("/sys");
  split_off_texts(&settings.files);
  split_off_texts(&settings.sys_files);
  for (int i = 0; i < settings.sys_files.count; i++)
    write_with_folders(settings.sys_files.items[i], text_of_file(settings.sys_files.items[i]));
  split_off_texts(&settings.redirects);
  split_off_texts(&settings.blobs);
  for (int i = 0; i < settings.blobs.count; i++) write_blob(settings.blobs.items[i], text_of_file(settings.blobs.items[i]));
}

static const char *find_redirect(const char *path) {
  for (int i = 0; i < settings.redirects.count; i++) {
    const char *ending = settings.redirects.items[i];
    bool matches = strlen(path) >= strlen(ending) && equals(path + strlen(path) - strlen(ending), ending);
    if (matches && !path_within(path, DATA_FOLDER)) return text_of_file(ending);
  }
  return nullptr;
}

static int find_fixed_file(const char *path) {
  const char *wanted = find_process_file(path);
  for (int i = 0; i < settings.files.count; i++) {
    const char *fixed = wanted ? find_process_file(settings.files.items[i]) : settings.files.items[i];
    if (fixed && equals(fixed, wanted ? wanted : path)) return i;
  }
  return -1;
}

void write_fixed_file(const char *replacement) {
  if (strncmp(replacement, FIXED_FILE_PREFIX, strlen(FIXED_FILE_PREFIX)) != 0 || access(replacement, F_OK) == 0) return;
  MUST(write_file(replacement, text_of_file(settings.files.items[parse_number(replacement + strlen(FIXED_FILE_PREFIX))])));
}

typedef void Generator(FILE *out, const char *real);

// Traced threads are always stopped, so only the state of a zombie is true.
static const char *describe_state(char real) { return real == 'Z' ? "Z (zombie)" : "R (running)"; }

// See proc_pid_stat(5). This keeps the ID, the name, the parent, the group, the session and the number of threads.
static void generate_stat(FILE *out, const char *real) {
  enum { THREADS_FIELD = 20, LAST_ID_FIELD = 6, LAST_FIELD = 52 };
  const char *rest = strrchr(real, ')');
  if (!rest) return;
  fprintf(out, "%.*s) %c", (int)(rest - real), real, *describe_state(rest[2]));
  rest += strlen(") R");
  for (int field = 4; field <= THREADS_FIELD; field++) {
    long value = strtol(rest, (char **)&rest, 10);
    if (field <= LAST_ID_FIELD) fprintf(out, " %ld", value);
    if (field == THREADS_FIELD) fprintf(out, " 0 -1 0 0 0 0 0 0 0 0 0 20 0 %ld", value);
  }
  fprintf(out, " 0 0 %ld %d", RESIDENT_PAGES * (long)PAGE_SIZE, RESIDENT_PAGES);
  for (int field = 25; field <= LAST_FIELD; field++) fputs(" 0", out);
  fputs("\n", out);
}

static bool is_field(const char *line, const char *prefixes) {
  for (size_t length; (length = strcspn(prefixes, " ")) > 0; prefixes += length + (prefixes[length] != '\0'))
    if (strncmp(line, prefixes, length) == 0) return true;
  return false;
}

// See proc_pid_status(5).
static void generate_status(FILE *out, const char *real) {
  for (const char *line = real, *end; (end = strchr(line, '\n')); line = end + 1) {
    int name_length = (int)strcspn(line, "\t") + 1;
    if (is_field(line, "Name Umask Tgid Pid PPid Uid Gid Threads SigPnd ShdPnd SigBlk SigIgn SigCgt Cap"))
      fprintf(out, "%.*s\n", (int)(end - line), line);
    else if (is_field(line, "State")) fprintf(out, "State:\t%s\n", describe_state(line[name_length]));
    else if (is_field(line, "VmPeak VmSize VmHWM VmRSS VmData RssAnon"))
      fprintf(out, "%.*s" RESIDENT_SIZE "\n", name_length, line);
    else if (is_field(line, "Vm Rss")) fprintf(out, "%.*s0 kB\n", name_length, line);
    else if (is_field(line, "TracerPid voluntary nonvoluntary")) fprintf(out, "%.*s0\n", name_length, line);
    else if (is_field(line, "Groups")) fputs("Groups:\t\n", out);
    else if (is_field(line, "Cpus_allowed:")) fprintf(out, "Cpus_allowed:\t%lx\n", (1UL << settings.cores) - 1);
    else if (is_field(line, "Cpus_allowed_list")) fprintf(out, "Cpus_allowed_list:\t0-%d\n", settings.cores - 1);
  }
}

static void print_uuid(FILE *out, const uint16_t words[8]) {
  fprintf(out, "%04x%04x-%04x-4%03x-8%03x-%04x%04x%04x\n", words[0], words[1], words[2], words[3] >> 4, words[4] >> 4, words[5],
          words[6], words[7]);
}

static void generate_uuid(FILE *out, const char *real) {
  uint16_t words[8];
  fill_randomly(words, sizeof words);
  print_uuid(out, words);
}

// Each incarnation has new process IDs and an empty /run, as after a reboot.
static void generate_boot_id(FILE *out, const char *real) {
  uint16_t words[8];
  for (int i = 0; i < COUNT_OF(words); i++) words[i] = hash_bytes(settings.seed, &i, sizeof i) >> 48;
  print_uuid(out, words);
}

static Generator *find_generator(const char *path) {
  const char *rest = find_process_file(path);
  if (rest) return equals(rest, "/stat") ? generate_stat : equals(rest, "/status") ? generate_status : nullptr;
  if (equals(path, "/proc/sys/kernel/random/uuid")) return generate_uuid;
  return equals(path, "/proc/sys/kernel/random/boot_id") ? generate_boot_id : nullptr;
}

bool is_generated_file(const char *path) { return find_generator(path) != nullptr; }

static void write_generated_file(const char *path, Generator *generate) {
  char real[8192] = "";
  SCOPED_FD source = MUST(open(path, O_RDONLY));
  MUST(read(source, real, sizeof real - 1));
  // The previous one may still be open.
  unlink(GENERATED_FILE);
  FILE *out = fopen(GENERATED_FILE, "w");
  if (!out) refuse("internal", "fopen: %m");
  generate(out, real);
  fclose(out);
}

bool replace_machine_file(const char *path) {
  const char *target = find_redirect(path);
  if (target) {
    snprintf(shared->path, sizeof shared->path, "%s", target);
    return true;
  }
  int fixed = find_fixed_file(path);
  Generator *generate = find_generator(path);
  if (fixed < 0 && !generate) return false;
  // The process may not exist.
  if ((generate || find_process_file(path)) && access(path, F_OK) < 0) return false;
  if (generate) {
    write_generated_file(path, generate);
    snprintf(shared->path, sizeof shared->path, GENERATED_FILE);
  } else {
    snprintf(shared->path, sizeof shared->path, FIXED_FILE_PREFIX "%d", fixed);
    write_fixed_file(shared->path);
  }
  return true;
}
