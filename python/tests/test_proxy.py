"""Which proxy the package chooses. tests/system/proxy.sh connects through a real one."""

import os
import unittest
from pathlib import Path
from unittest.mock import patch

from stoker._proxy import proxy_for


class ProxyTest(unittest.TestCase):
    def test_no_proxy_is_read_as_in_java(self) -> None:
        for row in Path(__file__).with_name("proxies.txt").read_text().splitlines()[1:]:
            url, direct, route = row.split("; ")
            variables = {"HTTPS_PROXY": "p:1", "http_proxy": "p:1", "NO_PROXY": direct}
            with self.subTest(row), patch.dict(os.environ, variables, True):
                self.assertEqual("proxy" if proxy_for(url) else "direct", route)

    def test_credentials_are_decoded_and_never_shown(self) -> None:
        with patch.dict(os.environ, {"https_proxy": "http://a:s%40cret@p:3128/", "HTTPS_PROXY": "other"}, True):
            proxy = proxy_for("https://example.org")
        self.assertEqual(proxy.headers, {"Proxy-Authorization": "Basic YTpzQGNyZXQ="})
        self.assertEqual(str(proxy), "the proxy p:3128 of https_proxy")
        self.assertNotIn("Basic", repr(proxy))
