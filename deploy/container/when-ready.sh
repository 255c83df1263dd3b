#!/bin/sh
# Runs a command once the controller has written the last of the secrets for monitoring.
until [ -s /secrets/monitoring/web.yml ]; do sleep 1; done
exec "$@"
