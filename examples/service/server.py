"""A stand-in for a model server: it answers OpenAI chat requests with the prompt, word by word."""

import json
import os
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

GREETING = os.environ.get("GREETING", "echo:")
SECONDS_PER_WORD = 0.05


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.send_json({"status": "ok", "job": os.environ.get("STOKER_JOB_ID")})

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        words = [GREETING, *request["messages"][-1]["content"].split()]
        if not request.get("stream"):
            time.sleep(SECONDS_PER_WORD * len(words))
            self.send_json({"choices": [{"index": 0, "message": {"role": "assistant", "content": " ".join(words)}}]})
            return
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for word in words:
            time.sleep(SECONDS_PER_WORD)
            self.send_event(json.dumps({"choices": [{"index": 0, "delta": {"content": word + " "}}]}))
        self.send_event("[DONE]")
        self.wfile.write(b"0\r\n\r\n")

    def send_event(self, data: str) -> None:
        event = f"data: {data}\n\n".encode()
        self.wfile.write(b"%x\r\n%s\r\n" % (len(event), event))

    def send_json(self, value: object) -> None:
        body = json.dumps(value).encode() + b"\n"
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        if self.path != "/health":
            super().log_request(code, size)


ThreadingHTTPServer((os.environ["STOKER_HOST"], int(os.environ["PORT"])), Handler).serve_forever()
