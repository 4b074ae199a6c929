// Seeded randomness and hashing, both with SplitMix64.
#include "machine/machine.h"

static uint64_t decision_state;
static uint64_t program_state;

static uint64_t next_random(uint64_t *state) {
  *state += 0x9e3779b97f4a7c15;
  uint64_t bits = *state;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

void seed_randomness(uint64_t seed) {
  decision_state = next_random(&seed);
  program_state = next_random(&seed);
}

long choose(long count) { return count == 1 ? 0 : (long)(next_random(&decision_state) % count); }

void fill_randomly(void *bytes, long size) {
  for (long at = 0; at < size; at += 8) {
    uint64_t word = next_random(&program_state);
    memcpy((char *)bytes + at, &word, MIN(8, size - at));
  }
}

uint64_t hash_bytes(uint64_t hash, const void *bytes, long size) {
  for (long at = 0; at < size; at += 8) {
    uint64_t word = 0;
    memcpy(&word, (const char *)bytes + at, MIN(8, size - at));
    word ^= hash;
    hash = next_random(&word);
  }
  return hash;
}
