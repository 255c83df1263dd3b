# shellcheck shell=bash
# Shared by the parts of the suite `monitoring`.

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# Repeats a command until it succeeds: eventually WHAT COMMAND...
eventually() {
  local deadline=$((SECONDS + 150))
  until "${@:2}" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || { "${@:2}" || fail "$1"; }
    sleep 1
  done
  echo "ok: $1"
}

# Expects an HTTP status: answers STATUS CURL_ARGUMENT...
answers() { [[ $(curl -s -m 20 -o /dev/null -w '%{http_code}' "${@:2}") = "$1" ]]; }
