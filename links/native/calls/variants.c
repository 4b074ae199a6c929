// Refuses a call for one of its arguments, and names that as the manual pages do.
#include <linux/futex.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <sys/uio.h>

#include "calls/calls.h"

typedef struct {
  long value;
  const char *name;
} NamedValue;

#define NAMED(constant) {constant, #constant}
#define NAMES(...) ((const NamedValue[]){__VA_ARGS__, {0, nullptr}})

static const NamedValue *const CLONE_NAMES =
    NAMES(NAMED(CLONE_THREAD), NAMED(CLONE_UNTRACED), NAMED(CLONE_NEWNS), NAMED(CLONE_NEWUSER), NAMED(CLONE_NEWPID),
          NAMED(CLONE_NEWNET), NAMED(CLONE_NEWIPC), NAMED(CLONE_NEWUTS));
static const NamedValue *const MESSAGE_NAMES = NAMES(NAMED(MSG_OOB), NAMED(MSG_PEEK), NAMED(MSG_TRUNC), NAMED(MSG_WAITALL),
                                                     NAMED(MSG_MORE), NAMED(MSG_FASTOPEN), NAMED(MSG_ZEROCOPY));
static const NamedValue *const TRANSFER_NAMES =
    NAMES(NAMED(RWF_HIPRI), NAMED(RWF_DSYNC), NAMED(RWF_SYNC), NAMED(RWF_NOWAIT), NAMED(RWF_APPEND));
static const NamedValue *const RENAME_NAMES = NAMES(NAMED(RENAME_NOREPLACE), NAMED(RENAME_EXCHANGE), NAMED(RENAME_WHITEOUT));
static const NamedValue *const LINK_NAMES = NAMES(NAMED(AT_SYMLINK_FOLLOW), NAMED(AT_EMPTY_PATH));
static const NamedValue *const TIMER_NAMES = NAMES(NAMED(TFD_TIMER_ABSTIME), NAMED(TFD_TIMER_CANCEL_ON_SET));

static const NamedValue *const FUTEX_NAMES =
    NAMES(NAMED(FUTEX_FD), NAMED(FUTEX_WAKE_OP), NAMED(FUTEX_WAIT_REQUEUE_PI), NAMED(FUTEX_CMP_REQUEUE_PI));
static const NamedValue *const CONTROL_NAMES = NAMES(NAMED(PR_SET_TSC), NAMED(PR_SET_SECCOMP));
static const NamedValue *const FAMILY_NAMES =
    NAMES(NAMED(AF_NETLINK), NAMED(AF_PACKET), NAMED(AF_KEY), NAMED(AF_RDS), NAMED(AF_CAN), NAMED(AF_TIPC), NAMED(AF_BLUETOOTH),
          NAMED(AF_ALG), NAMED(AF_VSOCK));
static const NamedValue *const TYPE_NAMES = NAMES(NAMED(SOCK_RAW), NAMED(SOCK_RDM), NAMED(SOCK_SEQPACKET), NAMED(SOCK_DCCP));
static const NamedValue *const IPV4_OPTION_NAMES =
    NAMES(NAMED(IP_ADD_MEMBERSHIP), NAMED(IP_ADD_SOURCE_MEMBERSHIP), NAMED(MCAST_JOIN_GROUP), NAMED(MCAST_JOIN_SOURCE_GROUP));
static const NamedValue *const IPV6_OPTION_NAMES =
    NAMES(NAMED(IPV6_JOIN_GROUP), NAMED(MCAST_JOIN_GROUP), NAMED(MCAST_JOIN_SOURCE_GROUP));

static const NamedValue *find_flag_names(long call) {
  switch (call) {
    case SYS_clone: return CLONE_NAMES;
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_recvmmsg:
    case SYS_sendto:
    case SYS_sendmsg:
    case SYS_sendmmsg: return MESSAGE_NAMES;
    case SYS_preadv2:
    case SYS_pwritev2: return TRANSFER_NAMES;
    case SYS_renameat2: return RENAME_NAMES;
    case SYS_linkat: return LINK_NAMES;
    case SYS_timerfd_settime: return TIMER_NAMES;
    default: return nullptr;
  }
}

static const NamedValue *find_value_names(Syscall call) {
  const long *args = call.args;
  switch (call.number) {
    case SYS_futex: return FUTEX_NAMES;
    case SYS_prctl: return CONTROL_NAMES;
    case SYS_socket: return (int)args[0] == AF_INET || (int)args[0] == AF_INET6 ? TYPE_NAMES : FAMILY_NAMES;
    case SYS_setsockopt:
      return (int)args[1] == IPPROTO_IP ? IPV4_OPTION_NAMES : (int)args[1] == IPPROTO_IPV6 ? IPV6_OPTION_NAMES : nullptr;
    default: return nullptr;
  }
}

void refuse_variant(const Thread *thread, long argument) {
  char names[256] = "";
  int length = 0;
  for (const NamedValue *flag = find_flag_names(thread->call.number); flag && flag->name; flag++)
    if (argument & flag->value) length += snprintf(names + length, sizeof names - length, "|%s", flag->name);
  for (const NamedValue *one = find_value_names(thread->call); one && one->name; one++)
    if (argument == one->value) length = snprintf(names, sizeof names, "|%s", one->name);
  if (length > 0) refuse("variant", "%s with %s", name_of_call(thread->call.number), names + 1);
  refuse("variant", "%s with the argument %ld", name_of_call(thread->call.number), argument);
}
