package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"os"
	"path/filepath"
)

// A record is one change to a node's durable state.
type record struct {
	Promise Ballot     `json:",omitzero"`
	Accept  []proposal `json:",omitempty"`
	Choose  []instance `json:",omitempty"`
	// A forwarded request.
	Client string `json:",omitempty"`
	MsgID  int    `json:",omitempty"`
}

// openLog returns the records on disk, without the first damaged one and all that follow it. write returns once its
// record is durable, so no message leaves before its state is on disk. A failed write or sync ends the process.
func openLog() (recovered []record, write func(record)) {
	path := filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), "log")
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	contents, err := io.ReadAll(file)
	must(err)
	intact := 0
	for line := range bytes.Lines(contents) {
		_, data, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
		if !bytes.Equal(line, formatLine(data)) {
			break
		}
		var change record
		must(json.Unmarshal(data, &change))
		recovered = append(recovered, change)
		intact += len(line)
	}
	must(file.Truncate(int64(intact)))
	// The previous incarnation may have been killed between a write and its sync.
	must(file.Sync())
	return recovered, func(change record) {
		data, err := json.Marshal(change)
		must(err)
		_, err = file.Write(formatLine(data))
		must(err)
		must(file.Sync())
	}
}

func formatLine(data []byte) []byte {
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(data), data)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
