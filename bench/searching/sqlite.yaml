name: sqlite
description: a Python node that keeps a set in SQLite, and gossips from a second thread
extends: g-set
node: {command: [python3, ./set.py], transport: stdio}
