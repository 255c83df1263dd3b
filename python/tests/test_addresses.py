"""Which controllers the package finds, without a cluster."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest.mock import patch

from stoker import StokerError
from stoker._discovery import find_servers
from stoker._transport import Transport

URLS = ["https://127.0.0.1:1", "https://127.0.0.1:2"]


class AddressesTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = Path(folder.name)
        variables = patch.dict(os.environ, {"HOME": folder.name, "STOKER_SIGN_IN_SOCKET": f"{folder.name}/s"}, True)
        variables.start()
        self.addCleanup(variables.stop)

    def test_a_running_client_in_a_job_learns_a_new_controller(self) -> None:
        os.environ.update(STOKER_API=URLS[0], STOKER_API_FILE=str(self.home / "list"))
        transport = Transport(lambda: find_servers("", "", None, ""), 0)
        (self.home / "list").write_text(URLS[1])
        self.assertRaisesRegex(StokerError, URLS[1], transport.request, "GET", "/healthz")

    def test_the_last_sign_in_opens_the_other_controllers(self) -> None:
        (self.home / "s.controllers").write_text("\n".join(URLS))
        self.assertRaisesRegex(StokerError, "controller is down", find_servers, "", "", None, "")
        kept = self.home / ".local/state/stoker/sign-in/https-127-0-0-1-1"
        kept.parent.mkdir(parents=True)
        kept.write_text("last")
        found = [(one.url, one.token) for one in find_servers("", "", None, "")]
        self.assertEqual(found, [(url, "last") for url in URLS])
