#!/bin/bash
# The controller of deploy/compose.yaml. Beside it, a loop makes the secrets that the other services need.
set -euo pipefail
agents=/secrets/agents monitoring=/secrets/monitoring

random() { od -An -N"$1" -tx1 /dev/urandom | tr -d ' \n'; }

# Keeps a command's output in a file, whole or not at all, unless the file exists: keep FILE COMMAND...
keep() {
  [[ -s $1 ]] || { "${@:2}" >"$1.new" && mv "$1.new" "$1"; }
}

# Prometheus takes a bcrypt hash only.
prometheus_users() {
  # shellcheck disable=SC2016 # Perl expands these.
  perl -e '$hash = crypt(<STDIN>, q($2b$10$) . $ARGV[0]); $hash =~ /^\$2b/ or die "no bcrypt\n";
    print "basic_auth_users:\n  admin: $hash\n"' "$(random 11)" <"$monitoring/password"
}

make_secrets() {
  keep "$agents/metrics-token" random 32 &&
    keep "$monitoring/agent-token" cat "$agents/metrics-token" &&
    keep "$monitoring/password" random 16 &&
    keep "$monitoring/ca.pem" stoker certs export-ca &&
    keep "$monitoring/token" stoker token create prometheus --role viewer --expires never &&
    keep "$monitoring/web.yml" prometheus_users
}

# A join token admits one machine, so each new agent asks for its own.
admit_agents() {
  local request
  for request in "$agents"/*.request; do
    [[ -e $request ]] || continue
    keep "${request%.request}.join" stoker certs join --valid 10m && rm -f "$request"
  done
}

(
  set +e
  until (: </dev/tcp/127.0.0.1/8000) 2>/dev/null && make_secrets; do sleep 1; done
  while sleep 1; do admit_agents; done
) &
exec stoker controller "$@"
