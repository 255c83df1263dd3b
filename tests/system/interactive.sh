#!/bin/bash
# Shells, standard input and ports of jobs at a real terminal, through a leader and a follower.
# logins: Debian's sshd with the PAM lines of docs/operate/ssh-to-nodes.md.
# piece: all 70s shared
# piece: logins 80s shared logins
# downloads: openssh-server
# needs: python3 python3
# needs: ssh openssh-client
set -uo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
if [[ ${1:-} = logins ]]; then
  require_test_host
  require ssh apt-get
  unpack_debian "$STOKER_CACHE/sshd" openssh-server libwrap0 libnsl2
fi
isolate "$@"
exec python3 "tests/system/interactive/${1:-check}.py" "${STOKER_LAUNCHER:-$PWD/stoker}"
