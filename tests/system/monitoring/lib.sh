# shellcheck shell=bash
# Shared by the parts of the suite `monitoring`.

# shellcheck source=tests/system/fixture/waits.sh
. tests/system/fixture/waits.sh
patience=150

# Expects an HTTP status: answers STATUS CURL_ARGUMENT...
answers() { [[ $(curl -s -m 20 -o /dev/null -w '%{http_code}' "${@:2}") = "$1" ]]; }
