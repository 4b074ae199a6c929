# Refused: opens an SQLite database
import sqlite3

from kit import DATA, serve

sqlite3.connect(DATA + '/state.db').execute('create table if not exists state (value)')
serve()
