// A node on the Go client that can only read its balance. With an argument, it also subscribes to that subject.
package main

import (
	"encoding/json"
	"log"
	"os"

	"github.com/nats-io/nats.go"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	login := nats.UserInfo(os.Getenv("TOUCHSTONE_NATS_USER"), os.Getenv("TOUCHSTONE_NATS_PASSWORD"))
	nc := must(nats.Connect(os.Getenv("TOUCHSTONE_NATS_URL"), login, nats.NoReconnect()))
	for _, subject := range os.Args[1:] {
		must(nc.SubscribeSync(subject))
	}
	must(nc.Subscribe(os.Getenv("TOUCHSTONE_IN"), func(delivery *nats.Msg) {
		var request struct {
			Src, Dest string
			Body      map[string]any
		}
		must(0, json.Unmarshal(delivery.Data, &request))
		body := map[string]any{"type": "init_ok"}
		if request.Body["type"] == "balance" {
			body = map[string]any{"type": "balance_ok", "result": "read", "account": request.Dest, "version": 0, "balance": 10}
		} else if request.Body["type"] != "init" {
			body = map[string]any{"type": "error", "code": 10}
		}
		body["in_reply_to"] = request.Body["msg_id"]
		reply := must(json.Marshal(map[string]any{"src": request.Dest, "dest": request.Src, "body": body}))
		must(0, nc.Publish(os.Getenv("TOUCHSTONE_OUT")+"."+request.Src, reply))
	}))
	select {}
}
