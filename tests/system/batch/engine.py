"""A stand-in engine that echoes each prompt after `seconds`, and says when it had the request."""

import json
import os
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Engine(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        self.answer(200, {"data": [{"id": "chat"}]})

    def do_POST(self) -> None:
        began = time.monotonic()
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        time.sleep(body.get("seconds", 0))
        while os.path.exists(body.get("while", "")):
            time.sleep(0.1)
        times = {"began": began, "ended": time.monotonic()}
        self.answer(body.get("status", 200), {"choices": [{"text": body["prompt"]}], **times})

    def answer(self, status: int, body: object) -> None:
        data = json.dumps(body).encode()
        head = b"HTTP/1.1 %d -\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
        self.wfile.write(head % (status, len(data)) + data)


ThreadingHTTPServer.request_queue_size = 256
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Engine).serve_forever()
