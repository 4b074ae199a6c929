# Six instructions to find, and their bytes in an operand, after the last instruction and outside the function.
  .text
  .globl probe
  .type probe, @function
probe:
  .cfi_startproc
  mov $0x310fa20f, %eax
  cpuid
  rdrand %rax
  rdtscp
  rdpid %rax
  lock cmpxchg %ecx, (%rdi)
  call pthread_mutex_lock@PLT
  call getpid@PLT
  ret
  .byte 0x0f, 0xa2, 0x0f, 0x31
  .cfi_endproc
  .size probe, . - probe
  .byte 0x0f, 0xa2, 0xf0, 0x0f, 0xb1, 0x0f
  .section .note.GNU-stack, "", @progbits
