module example.com/maelstrom-node

go 1.27.0

require github.com/jepsen-io/maelstrom/demo/go v0.0.0-20250920002117-21168aa9cdd2
