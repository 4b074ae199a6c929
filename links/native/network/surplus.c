// Connections and datagrams that find their socket's queue full.
//
// A machine gets a millisecond of packets at once, whereas a real program could run between any two of them. So the surplus
// waits until the program has had its turn, and only what it has not made room for by then is dropped.
#include "network/network.h"

// An entry without a receiver has been settled.
static Arrival *surplus;
static long surplus_length;

static bool admit(const Arrival *arrival) {
  return arrival->receiver->type == SOCK_STREAM ? admit_connection(arrival) : admit_datagram(arrival);
}

static void remove_surplus(Arrival *arrival) {
  arrival->receiver->surplus_count--;
  free(arrival->bytes);
  *arrival = (Arrival){0};
}

void offer_arrival(Arrival arrival) {
  if (arrival.receiver->surplus_count == 0 && admit(&arrival)) return;
  if (arrival.bytes) arrival.bytes = memcpy(allocate(arrival.size + 1), arrival.bytes, arrival.size);
  arrival.receiver->surplus_count++;
  surplus = resize(surplus, (surplus_length + 1) * sizeof *surplus);
  surplus[surplus_length++] = arrival;
}

void admit_surplus(Socket *receiver) {
  for (long i = 0; receiver->surplus_count > 0; i++) {
    if (surplus[i].receiver != receiver) continue;
    if (!admit(&surplus[i])) return;
    remove_surplus(&surplus[i]);
  }
}

void withdraw_surplus(long id) {
  for (long i = 0; i < surplus_length; i++)
    if (surplus[i].receiver && surplus[i].id == id) remove_surplus(&surplus[i]);
}

void drop_surplus(void) {
  for (long i = 0; i < surplus_length; i++) {
    if (!surplus[i].receiver) continue;
    if (surplus[i].receiver->type == SOCK_STREAM) send_frame("overflow %ld", surplus[i].id);
    remove_surplus(&surplus[i]);
  }
  surplus_length = 0;
}
