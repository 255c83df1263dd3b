# shellcheck shell=bash disable=SC2154 # serving.sh sets the variables.
# Streams stay whole while replicas, nodes and the controller change.

step "prefix cache"
# Each conversation alternates between two replicas, which keep two of the three.
in_turn=$(call cache_hits)
serve 3 prefix
by_prefix=$(call cache_hits)
echo "cached prompt tokens: $in_turn % by round robin, $by_prefix % by prefix"
((by_prefix >= 70 && by_prefix >= 2 * in_turn)) || fail "expected twice the hits by prefix"

step "rolling update under load"
serve 3 least-load
start_load
before=$(endpoints job | sort -n | tail -n 1)
serve 3 least-load 2
await "the old replicas to end" processes_are 3
(($(endpoints job | sort -n | head -n 1) > before)) || fail "an old replica is still there"

step "scale-down under load"
cli service scale chat 2 >/dev/null
await "two replicas" processes_are 2

step "node drain under load"
node=$(endpoints node | sed -n 1p)
cli drain "$node" >/dev/null
moved() { [[ $(endpoints node) != *"$node"* ]] && processes_are 2; }
await "the replicas to leave $node" moved
stop_load '^0 failed, 0 cut'

step "a killed replica cuts only its own streams"
start_load
kill -KILL "$(cat "$work/replica-$(endpoints job | sed -n 1p).pid")"
await "more streams" streams_ended $(($(wc -l <"$work/ended") + 4))
await "its replacement" processes_are 2
stop_load '^0 failed, [012] cut'

step "from zero"
serve '{min: 0, max: 1, target: {concurrency: 4}, cooldown: 3s, window: 2s, idle: 3s}' least-load 2
await "no replica" processes_are 0
call once || fail "the request that starts a replica"

step "a separate gateway without a controller"
serve 1 least-load 2
start_gateway
start_load
stop controller
await "streams without a controller" streams_ended $(($(wc -l <"$work/ended") + 6))
start_controller
reported() { [[ $(api api/v1/gateways) = *"127.0.0.1:$port"* ]]; }
await "its report" reported
stop_load '^0 failed, 0 cut'
stop gateway
cli undrain "$node" >/dev/null
