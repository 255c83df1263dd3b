"""Runs the unpacked client on this system. usage: check.py FOLDER

A controller needs Linux, so a small server records the requests instead.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

[BIN] = Path(sys.argv.pop(1)).resolve().glob("*/bin")
COMMAND = [str(BIN / "stoker.cmd")] if os.name == "nt" else ["sh", str(BIN / "stoker")]
POSTED: list[tuple[str, Any]] = []


class Recorder(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(200, {"apiVersion": "stoker/v1", "kind": "Identity", "user": "ana", "role": "admin", "queues": []})

    def do_POST(self) -> None:
        POSTED.append((self.headers["Authorization"], json.loads(self.rfile.read(int(self.headers["Content-Length"])))))
        self.answer(400, {"code": "invalid", "detail": "recorded"})

    def answer(self, status: int, content: object) -> None:
        body = json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)

    do_PUT = do_POST


class ClientTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="my home ")
        self.addCleanup(folder.cleanup)
        self.home = Path(folder.name)
        self.env = {name: value for name, value in os.environ.items() if not name.startswith(("XDG_", "STOKER_"))}
        self.env.update(HOME=folder.name, USERPROFILE=folder.name, STOKER_SIGN_IN_SOCKET="none")
        server = ThreadingHTTPServer(("127.0.0.1", 0), Recorder)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def stoker(self, *words: str, typed: str = "", code: int = 0) -> str:
        command = subprocess.list2cmdline([*COMMAND, *words]) if os.name == "nt" else [*COMMAND, *words]
        ran = subprocess.run(
            command, shell=os.name == "nt", input=typed.encode(), cwd=self.home, env=self.env, capture_output=True
        )
        self.assertEqual(ran.returncode, code, ran.stderr)
        return (ran.stdout + ran.stderr).decode()

    def test_signs_in_and_submits(self) -> None:
        self.assertRegex(self.stoker("login", self.url, typed="token\r\n"), r"^Signed in as ana.*\.\n")
        self.assertIn("recorded", self.stoker("submit", "--", "echo", "a b", "é", code=2))
        token, job = POSTED.pop()
        self.assertEqual((token, job["run"]), ("Bearer token", ["echo", "a b", "é"]))
        self.assertRegex(job["workdir"], "^/.*/my home ")
        self.assertEqual(job["labels"], {"stoker/relative-workdir": "."})

    def test_names_a_missing_java(self) -> None:
        self.env["JAVA_HOME"] = str(self.home)
        self.assertIn("expected Java 25", self.stoker("--version", code=1))

    @unittest.skipIf(os.name == "nt", "needs links")
    def test_runs_through_a_link_with_the_java_of_path(self) -> None:
        (self.home / "stoker").symlink_to(BIN / "stoker")
        self.env["PATH"] = f"{self.env.pop('JAVA_HOME')}/bin:{self.env['PATH']}"
        self.assertIn(b"Java", subprocess.check_output([self.home / "stoker", "--version"], env=self.env))
        self.assertEqual(BIN.stat().st_mode & 0o022, 0)

    @unittest.skipIf(os.name == "nt", "needs a pseudo-terminal")
    def test_hides_a_typed_secret_as_on_macos(self) -> None:
        self.env.update(STOKER_SERVER=self.url, STOKER_JAVA_OPTS="-Dos.name=Mac" if sys.platform == "linux" else "")
        ours, theirs = os.openpty()
        with subprocess.Popen([*COMMAND, "secret", "set", "a"], stdin=theirs, stderr=theirs, env=self.env):
            os.close(theirs)
            read_until(ours, b"(hidden): ")
            os.write(ours, b"typed\n")
            self.assertNotIn(b"typed", read_until(ours, b"recorded"))
        os.close(ours)
        self.assertEqual(POSTED.pop()[1]["value"], "typed")


def read_until(terminal: int, end: bytes) -> bytes:
    shown = b""
    while end not in shown:
        piece = os.read(terminal, 4096)
        assert piece, shown
        shown += piece
    return shown


unittest.main()
