// Emulates the instructions that breakpoints replace. The encodings are those of Intel's manual, volume 2.
#include <cpuid.h>

#include "threads/threads.h"

enum { LOCK_PREFIX = 0xf0, WORD_PREFIX = 0x66, CALL_OPCODE = 0xe8, JUMP_OPCODE = 0xe9, REX_B = 1, REX_W = 8 };
enum { CARRY_FLAG = 1, ARITHMETIC_FLAGS = 0x8d5 };

typedef struct {
  unsigned eax, ebx, ecx, edx;
} CpuidLeaf;

static CpuidLeaf read_leaf(unsigned number, unsigned subleaf) {
  CpuidLeaf leaf;
  __cpuid_count(number, subleaf, leaf.eax, leaf.ebx, leaf.ecx, leaf.edx);
  if (number == 1) leaf.ecx &= ~bit_RDRND;
  if (number == 7 && subleaf == 0) {
    leaf.ebx &= ~(bit_RDSEED | bit_RTM | bit_HLE);
    leaf.ecx &= ~(bit_RDPID | bit_WAITPKG);
  }
  // These fields identify the core.
  if (number == 1) leaf.ebx &= 0x00ffffff;
  if (number == 0xb || number == 0x1f || number == 0x80000026) leaf.edx = 0;
  if (number == 0x1a || number == 0x8000001e) leaf.eax = leaf.ebx = leaf.ecx = 0;
  return leaf;
}

void emulate_cpuid(Registers *registers) {
  CpuidLeaf leaf = read_leaf(registers->rax, registers->rcx);
  registers->rax = leaf.eax;
  registers->rbx = leaf.ebx;
  registers->rcx = leaf.ecx;
  registers->rdx = leaf.edx;
  registers->rip += 2;
}

// `rdrand`, `rdseed` and `rdpid` end with an optional REX prefix, two bytes of opcode and a ModRM byte.
static int rex_prefix_of(const uint8_t *code, int length) {
  return length > 3 && code[length - 4] >> 4 == 4 ? code[length - 4] : 0;
}

static unsigned long long *destination_of(Registers *r, const uint8_t *code, int length) {
  unsigned long long *numbered[] = {&r->rax, &r->rcx, &r->rdx, &r->rbx, &r->rsp, &r->rbp, &r->rsi, &r->rdi,
                                    &r->r8,  &r->r9,  &r->r10, &r->r11, &r->r12, &r->r13, &r->r14, &r->r15};
  return numbered[(code[length - 1] & 7) + (rex_prefix_of(code, length) & REX_B ? 8 : 0)];
}

void emulate_rdrand(Registers *registers, const uint8_t *code, int length) {
  unsigned long long *destination = destination_of(registers, code, length);
  int size = code[0] == WORD_PREFIX ? 2 : 4;
  if (rex_prefix_of(code, length) & REX_W) size = 8;
  if (size == 4) *destination = 0;
  fill_randomly(destination, size);
  registers->eflags = (registers->eflags & ~ARITHMETIC_FLAGS) | CARRY_FLAG;
  registers->rip += length;
}

void emulate_rdpid(Registers *registers, const uint8_t *code, int length) {
  *destination_of(registers, code, length) = 0;
  registers->rip += length;
}

bool emulate_rdtsc(Thread *thread, const uint8_t *code) {
  // A trap is slow in real time, so a loop that waits for the counter gets fewer turns than one on the vDSO.
  enum { READINGS_PER_TRAP = 10 };
  Registers *registers = &thread->registers;
  bool has_core = memcmp(code, "\x0f\x01\xf9", 3) == 0;
  if (!has_core && memcmp(code, "\x0f\x31", 2) != 0) return false;
  pass_reading_time(shared, (long)registers->rsp);
  long time = read_clock(shared, CLOCK_MONOTONIC);
  registers->rax = (uint32_t)time;
  registers->rdx = time >> 32;
  if (has_core) registers->rcx = 0;
  registers->rip += has_core ? 3 : 2;
  count_turns(thread, READINGS_PER_TRAP);
  return true;
}

bool emulate_lock_site(Thread *thread, const uint8_t *code) {
  Registers *registers = &thread->registers;
  if (code[0] == LOCK_PREFIX) {
    // No other thread runs, so the instruction is atomic without its prefix.
    registers->rip++;
    return true;
  }
  int32_t distance;
  if (memcmp(code, "\x48\x8b\x05", 3) == 0) {  // mov rax, [rip+disp32]
    memcpy(&distance, code + 3, sizeof distance);
    if (!READ(thread, registers->rip + 7 + distance, registers->rax)) return false;
    registers->rip += 7;
    return true;
  }
  bool is_indirect = memcmp(code, "\xff\x15", 2) == 0;
  if (!is_indirect && code[0] != CALL_OPCODE && code[0] != JUMP_OPCODE) return false;
  memcpy(&distance, code + 1 + is_indirect, sizeof distance);
  long next = (long)registers->rip + 5 + is_indirect;
  long target = next + distance;
  if (is_indirect && !READ(thread, target, target)) return false;
  if (code[0] != JUMP_OPCODE) {
    if (!WRITE(thread, registers->rsp - 8, next)) return false;
    registers->rsp -= 8;
  }
  registers->rip = target;
  return true;
}
