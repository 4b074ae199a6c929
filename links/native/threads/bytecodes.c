// Counts the bytecodes that CPython runs, which measures its work in the same way in every run.
//
// The interpreter jumps from one bytecode to the next through a table of handlers. The link points each entry to a stub, which
// notes the opcode, counts down, traps below zero, and jumps on to the handler. No opcode's meaning matters, so neither does the
// version of Python.
#include <linux/futex.h>

#include "threads/threads.h"

typedef struct {
  uint8_t code[24];
  long handler;
} Stub;

// Processes share a set of stubs if they have the same handlers at the same addresses.
enum { STUB_SET_SIZE = OPCODE_COUNT * sizeof(Stub), MAX_STUB_SETS = (VDSO_ADDRESS + VDSO_SIZE - STUBS_ADDRESS) / STUB_SET_SIZE };

static Stub assemble_stub(long address, int opcode, long handler) {
  Stub stub = {
      "\xc6\x05....\x01"     // mov byte [rip+to_opcode], 1
      "\xff\x0d...."         // dec dword [rip+to_count]
      "\x79\x01"             // jns +1
      "\xcc"                 // int3
      "\xff\x25\x02\0\0\0",  // jmp [handler]
      handler};
  int32_t to_opcode = (int32_t)(SHARED_PAGE_ADDRESS + offsetof(SharedPage, has_run_opcode) + opcode - (address + 7));
  int32_t to_count = (int32_t)(SHARED_PAGE_ADDRESS + offsetof(SharedPage, bytecodes_left) - (address + 13));
  memcpy(stub.code + 2, &to_opcode, sizeof to_opcode);
  memcpy(stub.code + 9, &to_count, sizeof to_count);
  return stub;
}

// Returns the address of the stubs for these handlers, or 0 if there is no room.
static long reserve_stubs(const long handlers[OPCODE_COUNT]) {
  static long sets[MAX_STUB_SETS][OPCODE_COUNT];
  for (long i = 0; i < MAX_STUB_SETS; i++) {
    if (sets[i][0] == 0) memcpy(sets[i], handlers, sizeof *sets);
    if (memcmp(sets[i], handlers, sizeof *sets) == 0) return STUBS_ADDRESS + i * STUB_SET_SIZE;
  }
  return 0;
}

// The table is read-only.
static void set_table_entry(const Thread *thread, int opcode, long address) {
  MUST(ptrace(PTRACE_POKETEXT, thread->tid, thread->process->image.dispatch_table + opcode * sizeof address, address));
}

void install_bytecode_counter(Thread *thread) {
  Image *image = &thread->process->image;
  if (image->dispatch_table == 0 || image->counts_bytecodes) return;
  // The trap ends a start-up, which a long import should not do.
  if (startup_phase != STARTED && !has_had_threads) return;
  long handlers[OPCODE_COUNT];
  long offset;
  // The loader may have yet to map or relocate the table.
  if (!READ(thread, image->dispatch_table, handlers)) return;
  for (int opcode = 0; opcode < OPCODE_COUNT; opcode++)
    if (!find_code_file(thread, handlers[opcode], &offset)) return;
  long start = reserve_stubs(handlers);
  if (start == 0) return;
  Stub stubs[OPCODE_COUNT];
  for (int opcode = 0; opcode < OPCODE_COUNT; opcode++) {
    long address = start + opcode * (long)sizeof(Stub);
    stubs[opcode] = assemble_stub(address, opcode, handlers[opcode]);
    set_table_entry(thread, opcode, address);
  }
  if (!WRITE(thread, start, stubs)) refuse("internal", "write of the stubs: %m");
  image->counts_bytecodes = true;
}

static long read_stub_handler(const Thread *thread, long address) {
  Stub stub = {0};
  READ(thread, address - address % sizeof stub, stub);
  return stub.handler;
}

void remove_bytecode_counter(void) {
  Image *image = &threads->process->image;
  long stubs[OPCODE_COUNT];
  if (!image->counts_bytecodes || !READ(threads, image->dispatch_table, stubs)) return;
  for (int opcode = 0; opcode < OPCODE_COUNT; opcode++)
    set_table_entry(threads, opcode, read_stub_handler(threads, stubs[opcode]));
  image->counts_bytecodes = false;
  FOR_EACH_THREAD(thread) {
    if (!is_at_bytecode_trap(thread)) continue;
    thread->registers.rip = read_stub_handler(thread, (long)thread->registers.rip);
    store_registers(thread);
  }
}

bool is_at_bytecode_trap(const Thread *thread) {
  return thread->registers.rip >= STUBS_ADDRESS && thread->registers.rip < VDSO_ADDRESS + VDSO_SIZE;
}

// Frames have another layout in each version, so the interpreter itself looks for the innermost one outside its library.
static const char LINE_SCRIPT[] =
    "import sys, posix\n"
    "f = sys._getframe(1)\n"
    "while f.f_back and '/lib/python3' in f.f_code.co_filename: f = f.f_back\n"
    "posix.write(-1, f' at {f.f_code.co_filename}:{f.f_lineno or f.f_code.co_firstlineno} in {f.f_code.co_name}'.encode())\n";

static bool never_blocks(Syscall call) {
  if (call.number == SYS_futex) return (call.args[1] & FUTEX_CMD_MASK) == FUTEX_WAKE;
  return call.number == SYS_mmap || call.number == SYS_munmap || call.number == SYS_mprotect;
}

const char *describe_python_line(Thread *thread) {
  static char text[PATH_MAX];
  Registers *registers = &thread->registers;
  // The script lies below the red zone. The return address is 0, so a script that fails ends in a signal.
  long script = ((long)registers->rsp - 1024) & ~15L;
  long nowhere = 0;
  if (!WRITE(thread, script, LINE_SCRIPT) || !WRITE(thread, script - 8, nowhere)) return "";
  registers->rdi = script;
  registers->rsi = 0;
  registers->rsp = script - 8;
  registers->rip = thread->process->image.run_string;
  store_registers(thread);
  shared->bytecodes_left = INT_MAX;
  for (;;) {
    resume(thread, PTRACE_CONT);
    if (thread->state == DEAD) return "";
    load_registers(thread);
    if (IS_SIGNAL_STOP(thread->status, SIGTRAP) && handle_breakpoint(thread)) continue;
    if (EVENT_OF(thread->status) != PTRACE_EVENT_SECCOMP) return "";
    Syscall call = read_call(registers);
    if (never_blocks(call)) continue;
    bool is_result = call.number == SYS_write && (int)call.args[0] == -1;
    return is_result && read_string(thread, call.args[1], text) ? text : "";
  }
}
