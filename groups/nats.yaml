# use: nats. A NATS server with JetStream, or a cluster of them.
requires: {nats-server: "apt-get install nats-server, or brew install nats-server"}
path: [/opt/homebrew/opt/nats-server/bin, /usr/local/opt/nats-server/bin]
ports: [client]
usualPorts: {client: 4222}
simulatedPassword: ""
# A password without a user is a token.
url: nats://{if user:{user.url}:{password.url}@}{unless user:{if password:{password.url}@}}{address.client}
state: jetstream
exports:
  NATS_URL: "{url}" # A client learns of the other servers from the first, except behind proxies.
  NATS_TOKEN: "{unless user:{password}}" # The client for Node.js ignores the login in a URL.
files:
  nats.conf: |
    server_name: {name}
    listen: "{listen.client}"
    jetstream {
      store_dir: "{dir}"
      max_memory_store: 1GB
      max_file_store: 10GB
      include sync.conf
    }
    {if user:authorization { user: "{user.json}", password: "{password.json}" }
    }{unless user:{if password:authorization { token: "{password.json}" }
    }}include cluster.conf
    include extra.conf
  sync.conf: ""
  cluster.conf: ""
  extra.conf: "" # for your own settings
command: nats-server -c nats.conf
stopSignal: SIGTERM
# Before 2.10, JetStream cannot sync a write before it acknowledges it. Even 2.12 may not recover from torn writes.
withoutFaults: [power-loss, disk-full, wipe, replace]

version: nats-server --version
variants:
  - minVersion: "2.10"
    files: {sync.conf: "sync_interval: always\n"}
  - minCount: 2
    ports: [client, route]
    files:
      cluster.conf: |
        cluster {
          name: test
          listen: "{listen.route}"
          {if proxied:no_advertise: true}
          {if password:authorization { user: route, password: "{password.json}" }}
          routes: [{others group:"nats://{if password:route:{password.url}@}{address.route}"}]
        }
    # A candidate that loses the election may never log the winner. An election takes at most 9 s.
    command: (sleep 12 && echo Done waiting for the election) & exec nats-server -c nats.conf
    ready: JetStream cluster (new |new remote )?metadata leader|Done waiting for the election
    # Crashes can delete a replicated stream: https://github.com/nats-io/nats-server/issues/6888
    withoutFaults: [crash, wipe, replace]
  - minCount: 2
    minVersion: "2.11"
    withoutFaults: [power-loss, disk-full, wipe, replace]
