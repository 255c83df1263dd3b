#!/bin/bash
set -euo pipefail
echo "Waiting for a token from the leader."
until [[ -s /access/token ]]; do sleep 1; done
umask 077
{ cat /tls/tls.crt; echo; cat /tls/tls.key; } >/tmp/gateway.pem
cat /access/token >/tmp/token
STOKER_TOKEN_FILE=/tmp/token exec stoker gateway --ca /access/ca.pem --gateway-certificate /tmp/gateway.pem
