"""Which requests share a connection, against a server that counts them."""

import os
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from stoker import StokerError
from stoker._discovery import Server
from stoker._transport import Transport


class ConnectionsTest(unittest.TestCase):
    def setUp(self) -> None:
        seen: list[tuple[int, str]] = []

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_GET(self) -> None:
                seen.append((self.client_address[1], self.path))
                self.close_connection = self.path in ("/close", "/drop")
                if self.path != "/drop":
                    self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % len(self.path))
                    self.wfile.write(self.path.encode())

            def do_POST(self) -> None:
                self.do_GET()

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.seen = seen
        self.transport = Transport(lambda: [Server(f"http://127.0.0.1:{server.server_port}", "", None)], 0)

    def get(self, path: str) -> None:
        self.assertEqual(self.transport.request("GET", path), path.encode())

    def connections(self) -> int:
        return len({port for port, _ in self.seen})

    def test_a_closed_connection_is_replaced_without_a_failure(self) -> None:
        for path in ("/a", "/close", "/b", "/c"):
            self.get(path)
        self.assertEqual((len(self.seen), self.connections()), (4, 2))

    def test_a_change_gets_a_new_connection_and_is_sent_once(self) -> None:
        self.get("/a")
        self.assertRaisesRegex(StokerError, "may have succeeded", self.transport.request, "POST", "/drop")
        self.assertEqual((len(self.seen), self.connections()), (2, 2))

    def test_threads_get_their_own_replies(self) -> None:
        with ThreadPoolExecutor(4) as threads:
            list(threads.map(self.get, [f"/{number}" for number in range(100)]))
        self.assertLessEqual(self.connections(), 4)

    def test_a_child_leaves_the_connection_to_its_parent(self) -> None:
        self.get("/parent")
        if not (child := os.fork()):
            try:
                self.get("/child")
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        self.get("/parent")
        first, forked, last = (port for port, _ in self.seen)
        self.assertEqual(first, last)
        self.assertNotEqual(first, forked)
