"""Batch inference with bad input, and with killed jobs, replicas, gateways and workers."""

import os
import resource
import signal
import tempfile
import unittest
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from cluster import Cluster, read, request, until

CONFLICT = 4
cluster: Cluster


def await_results(count: int) -> None:
    until(f"{count} results", lambda: Path("out").read_bytes().count(b"\n") >= count)


def write_steps(count: int) -> None:
    """Writes steps of 20 requests. The engine holds those of step N while the file `holdN` exists."""
    for step in range(1, count):
        Path(f"hold{step}").touch()
    lines = (request(n, **{"while": os.path.abspath(f"hold{n // 20}")}) for n in range(20 * count))
    Path("in").write_text("".join(lines))


class BatchTest(unittest.TestCase):
    def setUp(self) -> None:
        os.chdir(tempfile.mkdtemp(dir=cluster.home, prefix="a $b '"))

    def assert_results(self, count: int) -> None:
        found = [(one["custom_id"], one["response"]["body"]["choices"][0]["text"]) for one in read("out")]
        self.assertCountEqual(found, [(str(n), f"é{n}") for n in range(count)])

    def assert_exit(self, code: int, text: str, *flags: str) -> None:
        ran = cluster.batch(*flags)
        self.assertEqual(ran.returncode, code, ran.stdout)
        self.assertIn(text, ran.stdout)

    def test_kills_lose_and_double_no_line(self) -> None:
        write_steps(4)
        job = cluster.detach()
        for step, word in enumerate(("_inference", "engine.py"), 1):
            await_results(20 * step)
            os.kill(cluster.pid(word), signal.SIGKILL)
            os.remove(f"hold{step}")
        await_results(60)
        cluster.gateway.kill()
        cluster.gateway.wait()
        os.remove("hold3")
        cluster.start_gateway()
        job.wait(300, check=True)
        self.assert_results(80)
        self.assertNotIn(cluster.token, str(cluster.admin.request("GET", f"/api/v1/jobs/{job.id}")))

    def test_names_bad_lines_and_then_runs_only_those(self) -> None:
        bad = ["{broken\n", request(0), request(2, model="none"), request(3, prompt="x" * 10_000_000), "[]\n"]
        bad += [request(4, stream=True), request(5, status=400), request(6, status=501)]
        Path("in").write_text("".join([request(0), "\n", *bad, request(1)]))
        self.assert_exit(93, "line 6: expected a line of at most 8 MiB")
        self.assert_results(2)
        codes = {one["error"]["line"]: one["error"]["code"] for one in read("out.errors")}
        self.assertCountEqual(codes, range(3, 11))
        self.assertEqual((codes[4], codes[5]), ("duplicate_custom_id", "model_not_found"))

        finished = Path("out").read_text()
        Path("out").write_text(finished + finished[:50])
        Path("in").write_text("\r\n".join(request(n, model="none").strip() for n in range(600)), "utf-16")
        self.assert_exit(0, "600 of 600 completed", "--model", "chat")
        self.assert_results(600)
        self.assertTrue(Path("out").read_text().startswith(finished))
        self.assertFalse(Path("out.errors").exists())

        Path("in").write_text(request(0, prompt="changed"))
        self.assert_exit(93, "line 1: the result of '0' is for another request")

    def test_refuses_the_output_of_a_detached_job(self) -> None:
        write_steps(2)
        job = cluster.detach()
        await_results(20)
        try:
            self.assert_exit(CONFLICT, f"job {job.id} still writes", "--detach")
        finally:
            os.remove("hold1")
        job.wait(300, check=True)
        self.assert_exit(0, "40 of 40 completed")
        self.assert_results(40)
        self.assertCountEqual(os.listdir(), ["in", "out"])

    def test_refuses_one_of_two_commands_that_start_together(self) -> None:
        write_steps(2)
        with ThreadPoolExecutor() as pool:
            runs = [pool.submit(cluster.batch) for _ in range(2)]
            wait(runs, 300, FIRST_COMPLETED)
            os.remove("hold1")
        self.assertCountEqual([run.result().returncode for run in runs], [0, CONFLICT])
        self.assert_results(40)

    def test_leaves_a_file_that_has_no_results(self) -> None:
        Path("in").write_text(request(0))
        Path("out").write_text("notes")
        self.assert_exit(93, "line 1: expected a result")
        self.assertEqual(Path("out").read_text(), "notes")

    def test_a_failed_write_keeps_the_finished_results(self) -> None:
        write_steps(2)
        job = cluster.detach()
        await_results(20)
        size = os.path.getsize("out") + 10
        resource.prlimit(cluster.pid("_inference"), resource.RLIMIT_FSIZE, (size, size))
        os.remove("hold1")
        self.assertEqual(job.wait(300), "FAILED")
        self.assertRegex("\n".join(job.logs()), r"line \d+: its result cannot be written")
        self.assert_results(20)

    def map(self, workers: int, retries: int, fault: str) -> Any:
        Path("in").write_text("\ufeff" + "".join(f"item {n}\r\n" for n in range(1, 41)) + "\r\n")
        Path("work.py").write_text(f"""
import os, stoker, time
with open("loads", "a") as file: file.write("x")
while os.path.getsize("loads") < {workers}: time.sleep(0.1)
for item, output in stoker.worker.inputs():
    if item == "item 7" and not os.path.exists("failed"):
        os.mkdir("failed")
        output.write_text("half")
        {fault}
    with open("ran", "a") as file: file.write("x")
    output.write_text(item)
""")
        keys = {"map": {"inputs": "in", "output": "out/{number}.txt"}, "run": ["python3", "work.py"]}
        job = cluster.admin.submit(keys, workers=workers, gpus=1, workdir=".", retries=retries)
        job.wait(300)
        found = {path.name: path.read_text() for path in Path("out").glob("*.txt")}
        self.assertEqual(found, {f"{n}.txt": f"item {n}" for n in range(1, 41)}, list(job.logs())[-10:])
        self.assertEqual(os.path.getsize("ran"), 40)
        return job

    def test_map_gives_a_dead_workers_input_to_the_others(self) -> None:
        job = self.map(3, 1, "os.kill(os.getppid(), 9); os.kill(os.getpid(), 9)")
        self.assertEqual((job.state, os.path.getsize("loads")), ("COMPLETED", 3))

    def test_map_fails_a_loop_that_is_left_early(self) -> None:
        job = self.map(1, 0, "break")
        self.assertEqual(job.state, "FAILED")
        self.assertIn("line 7 (item 7): its command left the loop", "\n".join(job.logs()))


if __name__ == "__main__":
    with ExitStack() as stack:
        cluster = Cluster(stack)
        assert unittest.main(exit=False).result.wasSuccessful()
