"""The package against a real controller and agent under TLS. STOKER names the launcher."""

import json
import os
import random
import re
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from datetime import datetime, timedelta
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import TCPServer
from typing import Any
from unittest.mock import patch

import stoker
from stoker import _archive, _transport, _upload
from stoker._log_groups import RankGroup

LAUNCHER = os.environ["STOKER"]
REPOSITORY = Path(__file__).resolve().parents[2]
PAGE = (REPOSITORY / "docs/jobs/python.md").read_text()
SERVER = (REPOSITORY / "examples/service/server.py").read_text()
FIT = """
import os
rate, steps = float(os.environ["LR"]), int(os.environ.get("STEPS", 5))
for step in range(1, steps + 1):
    print(f"step {step}/{steps} loss={abs(rate - 0.3) + 1 / step}")
print(rate, steps, file=open(os.environ["STOKER_OUTPUT_DIR"] + "/weights", "w"))
"""
PYTHON = os.path.realpath(sys.executable)
daemons: dict[str, "subprocess.Popen[bytes]"] = {}


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.1)


def cli(*words: str) -> str:
    return subprocess.run([LAUNCHER, *words], capture_output=True, text=True, check=True).stdout


def start(ready: str, *words: str) -> None:
    log = Path.home() / f"{words[0]}.out"
    with log.open("w") as out:
        daemons[words[0]] = subprocess.Popen([LAUNCHER, *words], stdout=out, stderr=out, cwd=Path.home())
    until(lambda: ready in log.read_text() or daemons[words[0]].poll() is not None)
    assert ready in log.read_text(), log.read_text()


def stop() -> None:
    for daemon in reversed(daemons.values()):
        daemon.terminate()
        daemon.wait()


def setUpModule() -> None:
    stack = ExitStack()
    unittest.addModuleCleanup(stack.close)
    home = stack.enter_context(tempfile.TemporaryDirectory())
    variables = {"HOME": home, "PATH": f"{os.path.dirname(PYTHON)}:{os.environ['PATH']}", "LANG": "C.UTF-8"}
    stack.enter_context(patch.dict(os.environ, variables, clear=True))
    stack.callback(os.chdir, os.getcwd())
    stack.callback(stop)
    # Below the ports of outgoing connections, one of which could take a port during the restart.
    http, raft, agents, gateway = [f"127.0.0.1:{port}" for port in range(5900, 6000) if is_free(port)][:4]
    config = Path(home, ".config/stoker/config.yaml")
    config.parent.mkdir(parents=True)
    config.write_text(f'http: {http}\nraft: {raft}\nagents: {agents}\ngateway: {gateway}\ntls: "on"\n')
    start("Stoker is up", "controller")
    join = cli("certs", "join", "--name", "n1", "--address", agents).split()[1:]
    start("node n1", *join, "--gpus", "4", "--data-dir", f"{home}/n1")


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
        return True


def block(containing: str) -> str:
    return str(next(text for text in re.findall(r"```python\n(.*?)```", PAGE, re.S) if containing in text))


class ClusterTest(unittest.TestCase):
    def setUp(self) -> None:
        os.chdir(tempfile.mkdtemp(dir=Path.home()))
        self.client = stoker.Client()

    def tearDown(self) -> None:
        for service in self.client.services():
            service.delete()
        for result in self.client.results():
            result.delete()
        for job in self.client.jobs(state="active"):
            with suppress(stoker.ApiError):  # It may have ended, and wait for its workers.
                job.cancel()
        until(lambda: not list(self.client.jobs(state="active")))

    def output(self, **keys: Any) -> list[str]:
        job = self.client.submit(retries=0, **keys)
        lines = list(job.logs(follow=True))
        self.assertEqual(job.state, "COMPLETED", lines)
        return lines

    def test_a_followed_job_takes_one_connection_and_no_polls(self) -> None:
        transport = self.client._transport
        with (
            patch.object(_transport, "_connect", wraps=_transport._connect) as connects,
            patch.object(transport, "request", wraps=transport.request) as requests,
        ):
            begin = datetime.now() + timedelta(seconds=3)
            job = self.client.submit(run="sleep 3; printf last", begin=begin)
            self.assertEqual(list(job.logs(follow=True)), ["last"])
            self.assertEqual(job.wait(), "COMPLETED")
        self.assertEqual(connects.call_count, 1)
        self.assertLessEqual(requests.call_count, 8, requests.call_args_list)

    def test_the_logs_of_an_array_take_no_request_for_each_task(self) -> None:
        array = self.client.submit(run="seq $STOKER_ARRAY_TASK_ID; printf end", array="1-6")
        self.assertEqual(array.wait(60), "COMPLETED")
        transport = self.client._transport
        with patch.object(transport, "request", wraps=transport.request) as requests:
            lines = list(array.logs())
        expected = [f"[{array.id}_{task}] {text}" for task in range(1, 7) for text in [*range(1, task + 1), "end"]]
        self.assertEqual((lines, requests.call_count), (expected, 2))
        with patch.object(transport, "request", wraps=transport.request) as requests:
            self.assertEqual((list(array.logs(follow=True)), requests.call_count), (expected, 3))

    def test_a_long_log_arrives_in_few_items(self) -> None:
        job = self.client.submit(run="seq 500000")
        self.assertEqual(job.wait(60), "COMPLETED")
        with patch.object(RankGroup, "lines", autospec=True, side_effect=RankGroup.lines) as pages:
            self.assertTrue(list(job.logs()) == [str(number) for number in range(1, 500_001)])
        self.assertLess(sum(len(call.args[1]["items"]) for call in pages.call_args_list), 1_000)

    def test_the_manual(self) -> None:
        Path("train.py").write_text(block("should_save"))
        subprocess.run([sys.executable, "-c", block("stoker.Client()")], check=True, stdout=subprocess.DEVNULL)
        self.assertEqual(Path("model.txt").read_text(), "200")

    def test_a_stopped_job_saves_and_its_log_continues(self) -> None:
        script = block("should_save").replace("STEPS = 200", "STEPS = 10**6 if not worker.resume_from() else 0")
        script = script.replace("step % 100 == 0", "False")
        job = self.client.submit(run=[PYTHON, "-c", script], checkpoint={"grace": "60s"})
        lines = job.logs(follow=True)
        self.assertEqual(next(lines), "starting after step 0")
        until(lambda: "loss" in (job.status().get("progress") or {}).get("scalars", ()))
        cli("checkpoint", str(job.id))
        self.client.request("POST", f"/api/v1/jobs/{job.id}/requeue", {})
        last = list(lines)[-1]
        status = job.status()
        self.assertEqual([one["why"] for one in status["checkpoints"]], ["request", "stop"], status["checkpoints"])
        self.assertEqual(last, f"starting after step {status['checkpoints'][-1]['step']}")
        self.assertEqual((status["state"], status["retries"]), ("COMPLETED", 0))

    def test_a_folder_returns_as_it_was_sent(self) -> None:
        Path("in/empty").mkdir(parents=True)
        Path("in/größe 🔥").write_bytes(os.urandom(20 << 20))
        Path("in/.gitignore").write_text(".env\n")
        Path("in/.env").touch()
        Path("in/run").touch(0o755)
        Path("in/link").symlink_to("nowhere")
        job = self.client.submit(run='cp -a . "$STOKER_OUTPUT_DIR/copy"', upload=Path("in"))
        job.wait(60, check=True)
        Path("in/.env").unlink()
        for copy in (job.download("copy"), job.download(to="all") / "copy"):
            subprocess.run(["diff", "-r", "--no-dereference", "in", copy], check=True)
            self.assertTrue(os.access(copy / "run", os.X_OK))
        self.assertRaisesRegex(stoker.StokerError, "there is no", job.download, "missing")

    def test_an_array_is_downloaded_through_one_tunnel(self) -> None:
        run = 'i=$STOKER_ARRAY_TASK_ID; [ "$i" = 2 ] || echo "$i" > "$STOKER_OUTPUT_DIR/n"'
        job = self.client.submit(run=run, array="1-4")
        job.wait(60, check=True)
        Path("out").mkdir()
        Path("out/3").touch()
        transport = self.client._transport
        with patch.object(transport, "tunnel", wraps=transport.tunnel) as tunnels:
            refusal = rf"(?s)not copied: 2\n{job.id}_2: .*\n{job.id}_3: "
            self.assertRaisesRegex(stoker.StokerError, refusal, job.download, "n", "out")
        self.assertEqual(tunnels.call_count, 1)
        self.assertEqual([Path(f"out/{index}/n").read_text() for index in (1, 4)], ["1\n", "4\n"])
        self.assertEqual((job.download(to="all") / "3/n").read_text(), "3\n")

    def test_an_upload_has_the_id_of_a_fresh_read_and_reads_only_after_an_edit(self) -> None:
        Path("in").mkdir()
        Path("in/weights").write_bytes(bytes(20 << 20))
        chance = random.Random(1)

        def rewrite(file: Path) -> None:
            file.write_text(f"{chance.random():.9f}")
            os.utime(file, (0, 0))

        def link(file: Path) -> None:
            Path("in/link").unlink(missing_ok=True)
            Path("in/link").symlink_to(file.name)

        edits = [rewrite, rewrite, link, Path.unlink, lambda file: file.replace("in/moved")]
        edits += [lambda file: file.chmod(0o600 + chance.randrange(64))]
        edits += [lambda file: Path("in/.gitignore").write_text(file.name)]
        for step in range(30):
            file = Path("in", chance.choice("ab"))
            (chance.choice(edits) if file.exists() else rewrite)(file)
            with patch.object(_upload, "_state", return_value=None):
                fresh = self.client.upload("in")
            self.assertEqual(self.client.upload("in"), fresh, step)
            with patch.object(_archive, "_chunks", side_effect=AssertionError("read again")):
                self.assertEqual(self.client.upload("in"), fresh, step)

    def test_a_refusal_comes_before_an_upload_is_read(self) -> None:
        Path("in/data").mkdir(parents=True)
        with open("in/data/part", "wb") as file, patch.object(_archive, "_chunks", wraps=_archive._chunks) as read:
            file.truncate(5 << 30)
            self.assertRaisesRegex(stoker.StokerError, r"largest: data/ \(5.0 GiB", self.client.upload, "in")
            file.truncate(5 << 20)
            self.assertRaisesRegex(stoker.ApiError, "none", self.client.submit, run="ls", upload="in", queue="none")
            self.assertEqual(read.call_count, 0)

    def test_a_link_out_of_an_upload_is_named(self) -> None:
        Path("in").mkdir()
        Path("in/data").symlink_to("../data")
        Path("in/here").symlink_to(".")
        self.assertWarnsRegex(UserWarning, "has them: data -> ../data$", self.client.upload, "in")

    def test_an_upload_is_read_when_its_cache_cannot_help(self) -> None:
        Path("in").mkdir()
        Path("in/weights").write_bytes(os.urandom(20 << 20))
        sent = self.client.upload("in")
        cache = _upload._cache_file(Path("in").resolve())
        with patch.object(_archive, "_chunks", wraps=_archive._chunks) as read:
            self.assertEqual((self.client.upload("in", user="bob"), read.call_count), (sent, 1))
            cache.write_bytes(cache.read_bytes()[:-32])
            self.assertEqual((self.client.upload("in"), read.call_count), (sent, 2))
            with patch.dict(os.environ, XDG_CACHE_HOME=str(cache)):
                self.assertEqual((self.client.upload("in"), read.call_count), (sent, 3))
            with patch.object(_upload, "_COARSE_NANOSECONDS", 1):
                self.assertEqual((self.client.upload("in"), read.call_count), (sent, 4))

    def test_calls_outlive_a_killed_controller(self) -> None:
        script = "echo one; printf t; until [ -e go ]; do sleep 0.1; done; echo wo; printf three"
        job = self.client.submit(run=script, workdir=".", idempotency_key="once")
        lines = job.logs(follow=True)
        self.assertEqual(next(lines), "one")
        daemons["controller"].kill()
        daemons["controller"].wait()
        Path("go").touch()
        with ThreadPoolExecutor() as pool:
            rest, state = pool.submit(lambda: list(lines)), pool.submit(job.wait)
            again = pool.submit(self.client.submit, run=script, workdir=".", idempotency_key="once")
            new = pool.submit(self.output, run="ls", upload=".")
            try:
                self.assertRaises(TimeoutError, job.wait, 0.1)
            finally:
                start("Stoker is up", "controller")
        self.assertEqual((rest.result(), state.result()), (["two", "three"], "COMPLETED"))
        self.assertEqual((again.result().id, new.result()), (job.id, ["go"]))

    def test_jobs_import_it_and_call_the_cluster(self) -> None:
        script = "import os, stoker; print(stoker.worker.gang().rank, stoker.Client().job(os.getenv('STOKER_JOB_ID')))"
        lines = self.output(name="pair", workers=2, gpus=1, run=[PYTHON, "-c", script], env={"HOME": os.getcwd()})
        self.assertRegex(" ".join(sorted(lines)), r"^0 Job\(\d+, 'pair'\) 1 Job")

    def test_a_users_own_modules_come_first(self) -> None:
        subprocess.run([PYTHON, "-m", "venv", "--without-pip", "venv"], check=True)
        (next(Path().glob("venv/lib/*/site-packages")) / "stoker.py").write_text("print('installed')")
        Path("lib/stoker").mkdir(parents=True)
        Path("lib/stoker/own.py").write_text("print('on the path')")
        script = "venv/bin/python -c 'import stoker'; python3 -c 'import stoker.own, stoker.worker'"
        self.assertEqual(self.output(run=script, workdir=".", env={"PYTHONPATH": "lib"}), ["installed", "on the path"])

    def test_workflows_arrays_and_estimates(self) -> None:
        Path("word").write_text("sent")
        step = {"run": "cat word", "upload": "."}
        self.assertEqual(self.client.estimate(step)["kind"], "Estimate")
        self.assertRaisesRegex(ValueError, "apply", self.client.submit, jobs={"first": step})
        self.client.apply(name="flow", jobs={"first": step})
        self.assertEqual(list(next(self.client.jobs()).logs(follow=True)), ["sent"])
        array = self.client.submit(run="echo $STOKER_ARRAY_TASK_ID", array="0-1", begin="1s")
        self.assertEqual(list(self.client.job(f"{array.id}_1").logs(follow=True)), ["1"])
        self.assertEqual(array.wait(60), "COMPLETED")

    def test_the_manuals_project_from_a_sweep_to_an_answer(self) -> None:
        Path("fit.py").write_text(FIT)
        greeting = "import os\nos.environ['GREETING'] = open(os.environ['STOKER_INPUT_MODEL'] + '/weights').read()\n"
        Path("server.py").write_text(greeting + SERVER)
        names: dict[str, Any] = {"client": self.client, "print": lambda *_: None}
        for part in ("submit_workflow", "best.repeat", "submit_service"):
            exec(block(part), names)

        run, best, longer, loss = (names[one] for one in ("run", "best", "longer", "loss"))
        self.assertEqual((best.values, best.value, best), ({"LR": "0.3"}, 0.2, run.job("sweep").task(1)))
        self.assertEqual((loss.steps[-1], loss.values[-1], len(loss.times)), (5, 0.2, len(loss.values)))
        self.assertLess(abs(loss.times[-1].timestamp() - time.time()), 600)
        self.assertEqual((self.client.workflow("tune"), next(self.client.workflows())), (run, run))
        self.assertEqual(self.client.result("tuned").versions()[0].status()["job"], run.job("keep").id)
        self.assertEqual(longer.wait(60), "COMPLETED")
        self.assertEqual(longer.download("weights").read_text(), "0.3 20\n")
        question = json.dumps({"model": "chat", "messages": [{"role": "user", "content": "hi"}]}).encode()
        headers = {"Authorization": f"Bearer {names['api_key']}"}
        request = urllib.request.Request(names["base_url"] + "/chat/completions", question, headers)
        trust = ssl.create_default_context(cafile=self.client._transport._servers[0].ca)
        with urllib.request.urlopen(request, context=trust, timeout=60) as answer:
            self.assertEqual(json.load(answer)["choices"][0]["message"]["content"], "0.3 5\n hi")

    def test_a_failed_run_says_why_and_continues(self) -> None:
        steps = {
            "first": {"run": "echo $WORD; cat word"},
            "second": {"needs": ["first"], "run": f"echo looking; test -e {Path.cwd()}/go", "env": {"OWN": "1"}},
            "third": {"needs": ["second"], "run": "echo end"},
        }
        Path("word").write_text("sent\n")
        run = self.client.submit_workflow(name="a run", upload=".", env={"WORD": "all"}, retries=0, jobs=steps)
        with self.assertRaisesRegex(stoker.JobFailed, "(?s)step second is FAILED.*looking"):
            run.wait(60, check=True)
        self.assertEqual([step["state"] for step in run.steps().values()], ["COMPLETED", "FAILED", "SKIPPED"])

        Path("go").touch()
        self.client.workflow("a run").requeue()
        expected = ["[first] all", "[first] sent", "[second] looking", "[third] end"]
        self.assertEqual(list(run.logs(follow=True))[-1], expected[-1])
        self.assertEqual((run.wait(60), list(run.logs())), ("COMPLETED", expected))
        self.assertEqual(list(run.logs(follow=True)), expected)
        self.assertRaisesRegex(ValueError, "first, second, third", run.job, "fourth")
        self.assertRaisesRegex(stoker.StokerError, "no best task", run.job("first").best)
        self.assertRaisesRegex(stoker.StokerError, "no key `result`", run.job("first").result)

    def test_a_run_is_cancelled_after_a_timeout(self) -> None:
        reply = self.client.apply(name="slow", jobs={"nap": {"run": "sleep 600"}})
        run = self.client.workflow(reply["metadata"]["id"])
        self.assertRaisesRegex(TimeoutError, "is still .*step nap", run.wait, 0)
        run.cancel("enough", force=True)
        self.assertEqual((run.wait(60), run.state), ("CANCELLED", "CANCELLED"))
        self.assertRaises(stoker.ApiError, self.client.workflow, "w99999")
        self.assertRaisesRegex(ValueError, "Client.submit$", self.client.submit_workflow, run="true")

    def test_a_service_is_rolled_out_and_back(self) -> None:
        Path("server.py").write_text(SERVER)
        keys = {"name": "echo", "upload": ".", "run": "python3 server.py", "gpus": 0, "cpus": 0.1}
        service = self.client.submit_service(keys)
        self.assertEqual((service.wait(60), self.client.service("echo")), ("READY", service))
        self.client.submit_service(keys, env={"GREETING": "new"}, rollout={"canary": 10})
        self.assertEqual(service.wait(60), "CANARY")
        service.canary(50)
        self.assertEqual(service.status()["canary"]["percent"], 50)
        service.promote()
        self.assertEqual((service.wait(60), service.status()["revision"]), ("READY", 2))
        service.scale(2)
        self.assertEqual((service.wait(60), len(service.endpoints())), ("READY", 2))

        self.client.submit_service(keys, run="exit 1", rollout={"timeout": "5s"})
        self.assertRaisesRegex(stoker.RolloutFailed, "service echo: ", service.wait, 120)
        self.assertTrue(service.endpoints())
        service.rollback(1)
        self.assertEqual(service.wait(60), "READY")
        service.restart()
        self.assertEqual(service.wait(60), "READY")
        self.client.submit_service(keys, env={"GREETING": "third"}, rollout={"canary": 10})
        service.abort()
        until(lambda: service.state == "READY")
        self.assertEqual(service.replicas()[0], self.client.job(service.replicas()[0].id))
        self.assertRaises(stoker.ApiError, self.client.service, "absent")

    def test_logs_of_a_role(self) -> None:
        names: dict[str, Any] = {"client": self.client}
        exec(block("roles=["), names)
        self.assertRegex(names["lines"][0], r"^training with \S+:\d+,\S+:\d+$")
        self.assertEqual(names["job"].wait(60), "COMPLETED")
        role = {"cpus": 0.1, "run": "echo $STOKER_ROLE$STOKER_ROLE_RANK"}
        roles = [{**role, "name": "a"}, {**role, "name": "b", "workers": 2}]
        job = self.client.submit(roles=roles)
        self.assertEqual(sorted(job.logs(follow=True, role="b")), ["b0", "b1"])
        self.assertEqual(list(job.logs(role="b", rank=1)), ["b1"])
        self.assertRaisesRegex(stoker.ApiError, "found c", list, job.logs(role="c"))

    def test_only_its_user_repeats_a_job(self) -> None:
        Path("code").write_text("echo old $A $B $HF_TOKEN")
        job = self.client.submit(run="sh code", upload=".", env={"A": "1", "B": "2", "HF_TOKEN": "hidden"})
        Path("code").write_text("echo new")
        again = job.repeat(env={"A": 3, "B": None}, idempotency_key="again")
        self.assertEqual(list(again.logs(follow=True)), ["old 3 hidden"])
        self.assertEqual(job.repeat(env={"A": 3, "B": None}, idempotency_key="again"), again)
        self.assertEqual(list(job.repeat(upload=".").logs(follow=True)), ["new"])
        again.requeue()
        self.assertEqual((again.wait(60), again.status()["attempt"]), ("COMPLETED", 2))
        for role in ("submitter", "operator"):
            token = self.client.request("POST", "/api/v1/tokens", {"user": "bob", "role": role})["secret"]
            self.assertRaisesRegex(stoker.ApiError, "only its own user", stoker.Client(token=token).job(job.id).repeat)

    def test_named_results(self) -> None:
        job = self.client.submit(run="echo first > $STOKER_OUTPUT_DIR/weights")
        job.wait(60)
        first = job.save("model")
        self.assertRegex(str(first), "/model:1$")
        tune = "sed s/first/second/ $STOKER_INPUT_BASE/weights > $STOKER_OUTPUT_DIR/weights"
        self.output(run=tune, inputs={"base": str(first)}, result="model")

        model = self.client.result("model")
        self.assertEqual((model.download("newest") / "weights").read_text(), "second\n")
        self.assertEqual((first.download("a/b") / "weights").read_text(), "first\n")
        self.assertEqual([f"{one}:1" for one in self.client.results()], [str(first)])
        model.share("bob", "queue:default")
        model.unshare("bob")
        self.assertEqual(model.get()["sharedWith"], ["queue:default"])
        first.delete()
        self.assertEqual([one["version"] for one in model.get()["versions"]], [2])
        model.delete()
        self.assertRaisesRegex(stoker.ApiError, "no result", self.client.result, "model")

    def test_a_result_that_cannot_be_saved_says_why(self) -> None:
        job = self.client.submit(run="true")
        job.wait(60)
        self.assertRaisesRegex(ValueError, "without user or version", job.save, "empty:1")
        self.assertRaisesRegex(ValueError, "USER/", self.client.result, "two words")
        self.assertRaisesRegex(stoker.ApiError, "no checkpoint", job.save, "empty", checkpoint=True)
        self.assertRaisesRegex(stoker.ApiError, "has written no file", job.save, "empty")

    def test_paths_and_times_are_the_submitters(self) -> None:
        folder = Path.home() / "a$b"
        folder.mkdir()
        with patch.dict(os.environ, RUN="a$b", TZ="Asia/Tokyo"):
            self.assertEqual(self.output(run="pwd", workdir="~/$RUN", output="${HOME}/$RUN/log"), [str(folder)])
            held = self.client.submit(run="true", begin="2090-01-01 18:00")
        self.assertTrue((folder / "log").exists())
        begin = self.client.request("GET", f"/api/v1/jobs/{held.id}")["spec"]["time"]["begin"]
        self.assertEqual(begin, "2090-01-01T09:00:00Z")
        self.assertRaisesRegex(ValueError, "workdir", self.client.submit, run="true", workdir="$NOT_SET/x")

    def test_a_certificate_counts_by_its_role(self) -> None:
        for keys, trusted in ((".local/share/stoker/keys/controller", True), ("n1/keys/node", False)):
            texts = [file.read_text() for file in (Path.home() / keys).glob("*.pem") if file.name != "ca.pem"]
            Path("own.pem").write_text("\n".join(texts))
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain("own.pem")
            # No certificate names this address.
            with TCPServer(("127.0.0.9", 0), BaseHTTPRequestHandler) as server, ThreadPoolExecutor() as pool:
                server.socket = context.wrap_socket(server.socket, server_side=True)
                pool.submit(server.handle_request)
                client = stoker.Client(f"https://127.0.0.9:{server.server_address[1]}")
                self.assertRaisesRegex(stoker.StokerError, "status 501" if trusted else "found .*node", client.job, 1)

    @unittest.skipIf(sys.version_info < (3, 10), "ssl shows no certificate chain")
    def test_the_ca_file_follows_rotations(self) -> None:
        old = cli("certs", "export-ca")
        old_keys = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        Path("own.pem").write_text((Path.home() / ".local/share/stoker/keys/controller/key.pem").read_text() + old)
        old_keys.load_cert_chain("own.pem")
        for _ in range(2):
            cli("certs", "rotate")
            until(lambda: cli("certs", "export-ca").count("BEGIN") == 1)
        new, ca = cli("certs", "export-ca"), Path("ca.pem")

        def after_request(text: str) -> str:
            ca.write_text(text)
            list(stoker.Client(ca=ca).jobs())
            return ca.read_text()

        ca.touch()
        ca.chmod(0o640)
        until(lambda: after_request(old) == new)
        self.assertEqual(after_request(new + old), new)
        self.assertEqual(after_request("# edited\n" + old), "# edited\n" + old)
        self.assertEqual(ca.stat().st_mode & 0o777, 0o640)

        ca.write_text(new + old)
        with TCPServer(("127.0.0.1", 0), BaseHTTPRequestHandler) as lagging, ThreadPoolExecutor() as pool:
            lagging.socket = old_keys.wrap_socket(lagging.socket, server_side=True)
            pool.submit(lagging.handle_request)
            client = stoker.Client(f"https://127.0.0.1:{lagging.server_address[1]}", ca=ca)
            self.assertRaisesRegex(stoker.StokerError, "status 501", client.job, 1)
        self.assertEqual(ca.read_text(), new + old)

    def test_errors_name_their_cause(self) -> None:
        self.assertRaisesRegex(stoker.ApiError, "gpus", self.client.submit, run="true", gpsu=1)
        self.assertRaisesRegex(stoker.ApiError, "did you mean state", list, self.client.jobs(stat="active"))
        self.assertRaisesRegex(stoker.StokerError, "upload: expected a folder", self.client.submit, upload="none")
        self.assertRaisesRegex(stoker.ApiError, "token", stoker.Client(token="wrong").job, 1)
        with patch.dict(os.environ, STOKER_DATA_DIR="none"):
            self.assertRaisesRegex(stoker.StokerError, "STOKER_CA", stoker.Client().job, 1)
        failing = self.client.submit(run="echo no data; exit 3", retries=0, time={"limit": timedelta(hours=1.5)})
        self.assertRaisesRegex(stoker.JobFailed, r"FAILED.* 3.*\n  \[0\] no data", failing.wait, 60, check=True)
        self.assertEqual({failing}, {self.client.job(failing.id)})
        self.assertRaisesRegex(TypeError, "found {1}", self.client.submit, run={1})
        later = self.client.submit(run="true", begin=datetime.now() + timedelta(hours=1))
        self.assertRaisesRegex(TimeoutError, "PENDING", later.wait, 0)
        self.assertRegex(later.why(), "begin|start")
        later.cancel("not needed")
        self.assertEqual((later.wait(), list(later.logs(follow=True))), ("CANCELLED", []))
