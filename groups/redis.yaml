# use: redis. A Redis server that syncs each write before it replies. Further members are replicas of the first.
requires: {redis-server: "apt-get install redis-server, or brew install redis"}
path: [/opt/homebrew/opt/redis*/bin, /usr/local/opt/redis*/bin]
ports: [client]
usualPorts: {client: 6379}
simulatedPassword: ""
url: redis://{if password:{if user:{user.url}}{unless user:default}:{password.url}@}{address.client}{if database:/{database}}
state: redis
exports: {REDIS_URL: "{url}", REDIS_PASSWORD: "{password}"}
files:
  # With "appendfsync everysec", even the crash of the process loses writes if the disk is slow.
  redis.conf: |
    bind {host}
    port {port.client}
    protected-mode {if password:yes}{unless password:no}
    appendonly yes
    appendfsync always
    save ""
    repl-diskless-sync-delay 0
    {unless first:replicaof {first group:{host} {port.client}}}
    {if password:requirepass "{password.json}"
    masterauth "{password.json}"
    }{if user:user "{user.json}" on {if password:">{password.json}"}{unless password:nopass} ~* &* +@all
    }include extra.conf
  extra.conf: "" # for your own settings
# A power loss can tear the last write, which was never acknowledged. Redis refuses to start until it is cut off.
command: |
  for log in appendonly.aof appendonlydir/*.incr.aof; do
    if [ -s "$log" ]; then echo y | redis-check-aof --fix "$log" >/dev/null; fi
  done
  exec redis-server redis.conf
ready: Ready to accept connections
stopSignal: SIGTERM
stopTimeout: 30s # Redis waits up to 10 s for a replica that lags.
# After a failed sync, Redis restarts from data that only the page cache has.
withoutFaults: [failed-sync, disk-full, wipe, replace]
# CONFIG REWRITE makes each role outlast a restart. FAILOVER needs Redis 6.2.
failover:
  demote: |
    set -e
    on() { host=$1; shift; {if password:REDISCLI_AUTH={password} }redis-cli -e -h $host -p {port.client} "$@"; }
    has() { case $(on $1 INFO) in *$2*) ;; *) return 1 ;; esac; }
    await() { until has "$@"; do sleep 0.1; done; }
    if has $OLD_PRIMARY role:master; then
      on $NEW_PRIMARY REPLICAOF $OLD_PRIMARY {port.client}
      # A replica's copy is on its disk only once it has rewritten its log.
      await $NEW_PRIMARY 'aof_rewrite_in_progress:0*aof_rewrite_scheduled:0*master_link_status:up'
      on $OLD_PRIMARY FAILOVER TO $NEW_PRIMARY {port.client} TIMEOUT 3000
    fi
    await $OLD_PRIMARY no-failover
    on $OLD_PRIMARY CONFIG REWRITE
    has $OLD_PRIMARY role:slave
  promote: |
    set -e
    on() { host=$1; shift; {if password:REDISCLI_AUTH={password} }redis-cli -e -h $host -p {port.client} "$@"; }
    on $NEW_PRIMARY REPLICAOF NO ONE
    on $NEW_PRIMARY CONFIG REWRITE
    on $NEW_PRIMARY INFO | grep -q role:master
    for replica in {others group by space:{host}}; do
      on $replica REPLICAOF $NEW_PRIMARY {port.client}
      on $replica CONFIG REWRITE
      until on $replica INFO | grep -q master_link_status:up; do sleep 0.1; done
    done

variants:
  - minCount: 2
    url: redis://{if password:{if user:{user.url}}{unless user:default}:{password.url}@}{if first:{hostname}}{unless first:{host}}:{port.client}{if database:/{database}} # The first URL follows the primary.
    exports: {REDIS_URL: "redis://{if password:{if user:{user.url}}{unless user:default}:{password.url}@}{hostname}:{port.client}{if database:/{database}}"}
