"""A g-counter for one node. It starts its first thread at the request that its argument counts to."""
import json
import sys
import threading

total = 0
for count, line in enumerate(sys.stdin):
    if count == int(sys.argv[1]):
        threading.Thread().start()
    message = json.loads(line)
    request = message["body"]
    total += request.get("delta", 0)
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "read":
        reply["value"] = total
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
