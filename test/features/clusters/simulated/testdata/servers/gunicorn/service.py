import json


def application(request, respond):
    with open("set", "a+") as file:
        if request["REQUEST_METHOD"] == "POST":
            print(request["PATH_INFO"][1:], file=file, flush=True)
        file.seek(0)
        respond("200 OK", [])
        return [json.dumps([int(line) for line in file]).encode()]
