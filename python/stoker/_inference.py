"""The job of `stoker batch`. The main thread reads and writes the files, and the others each wait for one answer."""

from __future__ import annotations

import os
import queue
import shutil
import sys
import threading
import time
from collections.abc import Iterator

from . import worker
from ._errors import StokerError
from ._inference_calls import Answer, Caller, Gateways
from ._inference_files import MAX_REQUESTS, BadFile, Request, Results, digest, lines, parse

_MAX_OPEN = 256
_MAX_OPEN_BYTES = 16 << 20
_FAIL_WITHOUT_RETRY = 93


class _Batch:
    def __init__(self, source: str, output: str, model: str) -> None:
        for path in (source, output):
            if not os.access(path, os.R_OK):
                node = os.environ.get("STOKER_NODE")
                raise BadFile(f"{path}: the job cannot read it on node {node}; use a directory that the nodes share")
        self._source, self._model = source, model
        self._results = Results(output, source)
        self._total = sum(1 for _ in lines(source))
        if not 0 < self._total <= MAX_REQUESTS:
            raise BadFile(f"{source}: expected 1 to {MAX_REQUESTS} requests in one file, found {self._total}")
        self._gateways = Gateways()
        self._requests: queue.SimpleQueue[Request] = queue.SimpleQueue()
        self._answers: queue.SimpleQueue[tuple[Request, Answer] | Exception] = queue.SimpleQueue()
        self._open = self._open_bytes = 0
        self._reported_at = self._logged_at = time.monotonic()

    def run(self) -> None:
        for sent, request in enumerate(self._missing()):
            while self._open >= _MAX_OPEN or self._open_bytes >= _MAX_OPEN_BYTES:
                self._collect()
            if sent < _MAX_OPEN:
                threading.Thread(target=self._call, daemon=True).start()
            self._open += 1
            self._open_bytes += len(request.body)
            self._requests.put(request)
        while self._open:
            self._collect()
        self._report(last=True)
        if self._results.completed + self._results.failed != self._total:
            raise BadFile(f"{self._source} changed while the job ran; run the command again")
        if self._results.failed:
            raise BadFile(f"{self._results.errors} lists the failed lines; the same command runs only those again")

    def _missing(self) -> Iterator[Request]:
        first_lines: dict[int, int] = {}
        for number, text in lines(self._source):
            request = Request(number)
            try:
                parse(request, text, self._model)
            except (ValueError, RecursionError) as wrong:
                self._results.fail(request, "invalid_request", str(wrong))
                continue
            key = digest(request.custom_id or "")
            earlier = self._results.earlier.pop(key, None)
            if (first := first_lines.setdefault(key, number)) != number:
                message = f"custom_id: line {first} has {request.custom_id!r} too; give each line its own"
                self._results.fail(request, "duplicate_custom_id", message)
            elif earlier is None:
                yield request
            elif earlier == request.fingerprint:
                self._results.completed += 1
            else:
                message = f"the result of {request.custom_id!r} is for another request; delete it, or change --out"
                self._results.fail(request, "request_changed", message)

    def _call(self) -> None:
        caller = Caller(self._gateways)
        try:
            while True:
                request = self._requests.get()
                self._answers.put((request, caller.call(request)))
                del request  # An idle thread must hold no body.
        except Exception as failed:
            self._answers.put(failed)

    def _collect(self) -> None:
        if time.monotonic() >= self._reported_at + 1:
            self._report()
        try:
            ended = self._answers.get(timeout=1)
        except queue.Empty:
            return
        if isinstance(ended, Exception):
            raise ended
        request, answer = ended
        self._open -= 1
        self._open_bytes -= len(request.body)
        body = answer.body()
        response = {"status_code": answer.status, "request_id": answer.request_id, "body": body}
        valid = isinstance(body, list) or isinstance(body, dict) and not body.get("error")
        if 200 <= answer.status < 300 and valid:
            self._results.succeed(request, response)
        else:
            self._results.fail(request, *answer.error(), response if answer.status else None)

    def _report(self, last: bool = False) -> None:
        results = self._results
        results.sync()
        worker.progress(results.completed + results.failed, self._total)
        self._reported_at = time.monotonic()
        if last or self._reported_at >= self._logged_at + 5:
            reason, self._gateways.waiting_for = self._gateways.waiting_for, ""
            note = f"; retrying: {reason}" if reason and not last else ""
            print(f"{results.completed} of {self._total} completed, {results.failed} failed{note}")
            self._logged_at = self._reported_at


def _files() -> tuple[str, str]:
    """Returns the submitter's requests and results where this node shares them, and else the uploaded copies."""
    shared = os.environ["BATCH_INPUT"], os.environ["BATCH_OUTPUT"]
    usable = os.access(shared[0], os.R_OK) and os.access(shared[1], os.W_OK)
    inodes = [int(one) % 2**64 for one in os.environ.get("BATCH_INODES", "").split()]
    if "STOKER_UPLOAD" not in os.environ or usable and [os.stat(path).st_ino for path in shared] == inodes:
        return shared
    output = os.path.join(os.environ["STOKER_OUTPUT_DIR"], os.environ["BATCH_OUTPUT_NAME"])
    if not os.path.exists(output):
        os.replace(shutil.copy("results", output + ".part"), output)
    job = os.environ["STOKER_JOB_ID"]
    print(f"this node does not share the files; after --detach or Ctrl-C, `stoker cp {job}: .` fetches the results")
    return "requests", output


def main() -> None:
    try:
        _Batch(*_files(), os.environ.get("BATCH_MODEL", "")).run()
    except (StokerError, OSError, UnicodeError) as failed:
        print(failed, file=sys.stderr, flush=True)
        # Threads may still be inside OpenSSL, which a normal exit would unload.
        os._exit(_FAIL_WITHOUT_RETRY if isinstance(failed, (BadFile, OSError, UnicodeError)) else 1)
