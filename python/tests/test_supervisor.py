"""What `stoker.warm` does without PyTorch: imports, exit codes, bad input, and the meeting of many ranks."""

import ast
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from graphlib import TopologicalSorter
from pathlib import Path
from unittest.mock import patch

import stoker
from gangs import GangTest
from stoker.warm._meeting import Coordinator, digest
from stoker.warm._messages import Entry

NAMES_IMPORTER = "import os; pid, value = os.getpid(), os.environ.get('OPTION')\n"
REPORTS = "import library, os; print(library.pid == os.getppid(), library.value)\n"


class SupervisorTest(GangTest):
    def warm(self, files, *words):
        for name, text in ({"site-packages/library.py": NAMES_IMPORTER} | files).items():
            (self.folder / name).parent.mkdir(exist_ok=True)
            (self.folder / name).write_bytes(text.encode())
        self.peers.clear()
        variables = self.variables | {"STOKER_GANG_FILE": f"{self.folder}/{self.add(0)}.gang"}
        variables["PYTHONPATH"] = f"{Path(stoker.__file__).parents[1]}:{self.folder}/site-packages"
        command = [sys.executable, "-B", "-m", "stoker.warm", *(words or ["train.py"])]
        return subprocess.run(command, env=variables, cwd=self.folder, capture_output=True, text=True, timeout=60)

    def test_installed_packages_are_imported_before_the_fork_and_own_modules_after_it(self):
        self.assertEqual(self.warm({"train.py": "import own", "own.py": REPORTS}).stdout, "True None\n")
        package = {"own/__init__.py": "", "own/__main__.py": "from .part import *", "own/part.py": REPORTS}
        self.assertEqual(self.warm(package, "-m", "own").stdout, "True None\n")

    def test_an_import_sees_the_variables_that_the_script_has_set(self):
        for value, expected in (("'1'", "True 1\n"), ("str(2)", "False 2\n")):
            script = f"import os\nos.environ['OPTION'] = {value}\n{REPORTS}"
            self.assertEqual(self.warm({"train.py": script}).stdout, expected)

    def test_an_import_that_starts_a_thread_is_not_preloaded(self):
        library = "import threading; threading.Thread(target=threading.Event().wait, daemon=True).start()\n"
        result = self.warm({"train.py": REPORTS, "site-packages/library.py": library + NAMES_IMPORTER})
        self.assertEqual(result.stdout, "False None\n")
        self.assertIn("an import starts a thread", result.stderr)

    def test_a_script_from_windows_gets_its_arguments_and_ends_as_usual(self):
        script = "\ufeffimport atexit, sys\r\natexit.register(print, __name__, *sys.argv)\r\nsys.exit(int(sys.argv[1]))"
        for code in (0, 3, 75):
            result = self.warm({"a b.py": script}, "a b.py", str(code), "--help")
            self.assertEqual((result.returncode, result.stdout), (code, f"__main__ a b.py {code} --help\n"))

    def test_marks_do_nothing_outside_a_job(self):
        (self.folder / "train.py").write_text("from stoker import warm; warm.mark(1, {}, None); print(warm.resumed)")
        command = [sys.executable, "-B", "-m", "stoker.warm", self.folder / "train.py"]
        variables = {"PYTHONPATH": str(Path(stoker.__file__).parents[1])}
        self.assertEqual(subprocess.check_output(command, env=variables, text=True, timeout=60), "None\n")

    def test_the_modules_have_no_import_cycle(self):
        imports = {}
        for file in Path(stoker.__file__).parent.glob("warm/*.py"):
            nodes = ast.walk(ast.parse(file.read_text()))
            imports[file.stem] = [node.module for node in nodes if isinstance(node, ast.ImportFrom) and node.level == 1]
        self.assertIn("_rank", list(TopologicalSorter(imports).static_order()))

    def test_bad_input(self):
        self.assertIn("expected a Python file or -m MODULE, found none.py", self.warm({}, "none.py").stderr)
        for script, text in (("def", "SyntaxError"), ("import none", "No module named 'none'")):
            result = self.warm({"train.py": script})
            self.assertEqual(result.returncode, 1)
            self.assertIn(text, result.stderr.splitlines()[-1])
        self.assertEqual(self.warm({"train.py": "import os; os.kill(os.getpid(), 9)"}).returncode, 137)
        self.variables |= {"STOKER_WORLD_SIZE": "2", "WORLD_SIZE": "2"}
        self.assertIn("elastic: frameworks count batches", self.warm({"train.py": ""}).stderr)

    def bytes_of_a_meeting(self, workers):
        while len(self.peers) < workers:
            self.add(len(self.peers))

        def join(process):
            entry = asdict(Entry(process, [process // 8, 0, "10.0.0.1", 1], view=digest(list(self.peers))))
            while (plan := coordinator.join(**entry))["action"] != "run":
                pass
            return len(json.dumps([entry, plan]))

        with patch.dict(os.environ, STOKER_GANG_FILE=f"{self.folder}/0.gang"), ThreadPoolExecutor(workers * 8) as pool:
            coordinator = Coordinator(workers, 8)
            return sum(pool.map(join, range(workers * 8)))

    def test_a_meeting_costs_the_same_bytes_for_each_of_64_or_1024_ranks(self):
        self.assertGreater(self.bytes_of_a_meeting(8) * 16 * 1.05, self.bytes_of_a_meeting(128))
