// Package wal is a write-ahead log. Each record is one line: a CRC-32 in hex, a space, and JSON.
package wal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
)

// A Log is not safe for concurrent use. After any error the process must exit: a sync that is retried after a failure
// reports success although the data is not on disk.
type Log[Record any] struct {
	path string
	file *os.File
}

// Open returns the log and its records. It drops the first damaged record and all later ones. They were never
// acknowledged, because only a crash or a failed sync damages a record.
func Open[Record any](path string) (*Log[Record], []Record, error) {
	contents, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	var records []Record
	intact := 0
	for {
		line, _, isComplete := bytes.Cut(contents[intact:], []byte("\n"))
		sum, data, _ := bytes.Cut(line, []byte(" "))
		if !isComplete || string(sum) != checksum(data) {
			break
		}
		var record Record
		if err := json.Unmarshal(data, &record); err != nil {
			return nil, nil, fmt.Errorf("%s, record %d: %w", path, len(records)+1, err)
		}
		records = append(records, record)
		intact += len(line) + 1
	}
	// Truncating would not be enough. After a failed sync, the records may exist only in the page cache.
	l := &Log[Record]{path: path}
	return l, records, l.rewrite(contents[:intact])
}

// Append writes a record, which is durable only after Sync.
func (l *Log[Record]) Append(record Record) error {
	line, err := encode(record)
	if err == nil {
		_, err = l.file.Write(line)
	}
	return err
}

// Sync makes all appended records durable.
func (l *Log[Record]) Sync() error {
	return l.file.Sync()
}

// Replace replaces all records with one, atomically and durably.
func (l *Log[Record]) Replace(record Record) error {
	line, err := encode(record)
	if err != nil {
		return err
	}
	if err := l.file.Close(); err != nil {
		return err
	}
	return l.rewrite(line)
}

func (l *Log[Record]) rewrite(contents []byte) (err error) {
	temporary := l.path + ".tmp"
	if l.file, err = os.Create(temporary); err != nil {
		return err
	}
	if _, err := l.file.Write(contents); err != nil {
		return err
	}
	if err := l.file.Sync(); err != nil {
		return err
	}
	if err := os.Rename(temporary, l.path); err != nil {
		return err
	}
	folder, err := os.Open(filepath.Dir(l.path))
	if err != nil {
		return err
	}
	defer folder.Close()
	return folder.Sync()
}

func encode(record any) ([]byte, error) {
	data, err := json.Marshal(record)
	return fmt.Appendf(nil, "%s %s\n", checksum(data), data), err
}

func checksum(data []byte) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(data))
}
