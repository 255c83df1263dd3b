"""A stand-in for vLLM, SGLang or TGI: stand_in.py ENGINE ARGUMENTS_OF_THE_ENGINE...

It has the adapter `ENGINE-sql`. A prompt chooses a fault: `fail`, `fail once`, `fail late` or `die`.
"""

import argparse
import json
import os
import socket
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from answers import PATHS, Events, Generation, Json

ENGINE = sys.argv[1]
ADAPTER = ENGINE + "-sql"
seen: set[str] = set()


def key_in(config: str) -> str:
    name, _, value = Path(config).read_text().partition(":")
    if name != "api-key" or not config.endswith(".yaml"):
        raise ValueError(config)
    return str(json.loads(value))


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("--port", type=int)
    parser.add_argument("--hostname" if ENGINE == "tgi" else "--host", dest="host")
    parser.add_argument("--api-key", default=os.environ.get({"vllm": "VLLM_API_KEY", "tgi": "API_KEY"}.get(ENGINE, "")))
    if ENGINE == "vllm":
        parser.add_argument("verb", choices=["serve"])
        parser.add_argument("model")
        parser.add_argument("--headless", action="store_true")
        parser.add_argument("--master-addr")
        parser.add_argument("--distributed-executor-backend", choices=["mp"])
        for name in "max-num-seqs tensor-parallel-size pipeline-parallel-size nnodes node-rank master-port".split():
            parser.add_argument("--" + name, type=int)
    elif ENGINE == "sglang":
        parser.add_argument("--model-path", dest="model")
        parser.add_argument("--max-running-requests", type=int)
        parser.add_argument("--enable-metrics", action="store_true")
        parser.add_argument("--config", dest="api_key", type=key_in)
    else:
        parser.add_argument("--model-id", dest="model")
        parser.add_argument("--max-concurrent-requests", type=int)
    return parser.parse_args(sys.argv[2:])


OPTIONS = arguments()


def weights(model: str) -> str | None:
    """SGLang reads only what follows a colon, and answers any other name with the base model."""
    if ENGINE == "sglang":
        model = model.partition(":")[2] or OPTIONS.model
    return {OPTIONS.model: "base", ADAPTER: "sql"}.get(model)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def reply(self, status: int, value: Json | str) -> None:
        body = (value if isinstance(value, str) else json.dumps(value)).encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/plain" if isinstance(value, str) else "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def stream(self, events: Events) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for event in events:
            text = f"data: {event if isinstance(event, str) else json.dumps(event)}\n\n"
            if isinstance(event, dict) and "type" in event:
                text = f"event: {event['type']}\n{text}"
            self.wfile.write(f"{len(text):x}\r\n{text}\r\n".encode())
        self.wfile.write(b"0\r\n\r\n")

    def do_GET(self) -> None:
        if self.path == "/v1/models":
            base = {"id": OPTIONS.model, "owned_by": ENGINE, "max_model_len": 4096}
            adapter = {"id": ADAPTER, "owned_by": ENGINE, "parent": OPTIONS.model}
            self.reply(200, {"data": [{"id": OPTIONS.model}] if ENGINE == "tgi" else [base, adapter]})
        elif self.path == "/metrics":
            self.reply(200, "sglang:num_queue_reqs 0\n" if ENGINE == "sglang" else "vllm:num_requests_waiting 0\n")
        else:
            self.reply(200 if self.path == "/health" else 404, "")

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if OPTIONS.api_key and self.headers["Authorization"] != "Bearer " + OPTIONS.api_key:
            return self.reply(401, {"error": "Unauthorized"})
        used = weights(request.get("model", OPTIONS.model))
        stored = [None, "resp_1"] if os.environ.get("VLLM_ENABLE_RESPONSES_API_STORE") == "1" else [None]
        if self.path not in PATHS[ENGINE] or not used or request.get("previous_response_id") not in stored:
            return self.reply(404, {"error": {"message": "not found", "code": 404}})
        given = request.get("text") or request.get("input") or request.get("inputs")
        prompts = given if isinstance(given, list) else [given or request["messages"][0]["content"]]
        first = prompts[0]
        fails_after = {"fail": 0, "die": 0, "fail late": 2, "fail once": None if first in seen else 0}.get(first)
        run = Generation(ENGINE, request, prompts, used, fails_after, len(first.split()) - 1 if first in seen else 0)
        seen.add(first)
        events = PATHS[ENGINE][self.path](run)
        if request.get("stream") or self.path == "/generate_stream":
            self.stream(events)
        elif fails_after is None:
            self.reply(200, next(events))
        else:
            self.reply(424 if ENGINE == "tgi" else 500, run.error())
        marker = Path(f"{os.environ['STOKER_SERVICE']}.died")
        if first == "die" and not marker.exists():
            marker.touch()
            # vLLM's server exits with code 0 after its engine has died.
            os._exit(0 if ENGINE == "vllm" else 1)


def meet() -> None:
    """The first node serves only after the other has connected. That one never ends by itself."""
    if os.environ.get("VLLM_HOST_IP") != os.environ["STOKER_HOST"]:
        sys.exit("vLLM would announce the address of the default route, which the other node may not reach")
    address = (OPTIONS.master_addr, OPTIONS.master_port)
    if not OPTIONS.headless:
        with socket.create_server(address) as server:
            server.accept()[0].close()
        return
    while True:
        with socket.socket() as link:
            time.sleep(0.2 if link.connect_ex(address) else 3600)


Path(f"replica-{os.getpid()}.pid").write_text(str(os.getpid()))
if ENGINE == "vllm" and OPTIONS.nnodes:
    meet()
ThreadingHTTPServer((OPTIONS.host, OPTIONS.port), Handler).serve_forever()
