name: tarantool
extends: g-set
adapter: ../http.mjs
members:
  count: 2
  ports: [client, peer]
  requires: {tarantool: apt-get install tarantool}
  command: tarantool {folder}/service.lua {port.client} {listen.peer} {each by space:{address.peer}}
