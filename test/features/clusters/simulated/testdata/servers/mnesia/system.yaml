name: mnesia
extends: g-set
adapter: ../http.mjs
members:
  count: 3
  ports: [client]
  requires: {erlc: apt-get install erlang-mnesia}
  install: erlc {folder}/service.erl
  command: >
    erl -noinput -name set@{host} -setcookie {password}
    -run service start {port.client} {each by space:set@{host}}
