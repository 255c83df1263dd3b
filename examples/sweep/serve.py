"""Answers `GET /sort/314159` with the model's `113459`."""

import os
import re
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import task
import torch
from transformers import GPT2LMHeadModel

MODEL = GPT2LMHeadModel.from_pretrained(os.environ["STOKER_INPUT_MODEL"])


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        if self.path == "/health":
            self.reply(200, "ok")
        elif match := re.fullmatch(f"/sort/([0-9]{{{task.DIGITS}}})", self.path):
            digits = torch.tensor([[int(digit) for digit in match[1]]])
            self.reply(200, "".join(map(str, task.sort(MODEL, digits)[0].tolist())))
        else:
            self.reply(404, f"expected /sort/ and {task.DIGITS} digits")

    def reply(self, status: int, text: str) -> None:
        body = f"{text}\n".encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer((os.environ["STOKER_HOST"], int(os.environ["PORT"])), Handler).serve_forever()
