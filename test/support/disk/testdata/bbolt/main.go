// The server of ../server.h, with its set in bbolt.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"net"
	"os"
	"strconv"

	bolt "go.etcd.io/bbolt"
)

var bucket = []byte("set")

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	db, err := bolt.Open("set.db", 0o600, nil)
	must(err)
	must(db.Update(func(tx *bolt.Tx) error {
		for problem := range tx.Check() {
			must(problem)
		}
		_, err := tx.CreateBucketIfNotExists(bucket)
		return err
	}))
	listener, err := net.Listen("tcp", net.JoinHostPort(os.Args[2], os.Args[3]))
	must(err)
	for {
		connection, err := listener.Accept()
		must(err)
		go serve(db, connection)
	}
}

func serve(db *bolt.DB, connection net.Conn) {
	defer connection.Close()
	for lines := bufio.NewScanner(connection); lines.Scan(); {
		var request struct{ Element *int }
		if json.Unmarshal(lines.Bytes(), &request) != nil {
			return
		}
		reply := map[string][]json.Number{}
		// A read-only transaction could see a commit whose sync is still running.
		must(db.Update(func(tx *bolt.Tx) error {
			if request.Element != nil {
				return tx.Bucket(bucket).Put([]byte(strconv.Itoa(*request.Element)), make([]byte, 1500))
			}
			reply["value"] = []json.Number{}
			return tx.Bucket(bucket).ForEach(func(key, _ []byte) error {
				reply["value"] = append(reply["value"], json.Number(key))
				return nil
			})
		}))
		json.NewEncoder(connection).Encode(reply)
	}
}
