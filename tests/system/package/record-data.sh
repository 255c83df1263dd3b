#!/bin/bash
# Has a release write the data that later ones must open, for dist/src/test/resources. Add each new feature's data here.
# usage: tests/system/package/record-data.sh BUILT_CHECKOUT ZIP
# It runs in the test host, so that the data holds no name or path of this machine.
set -euo pipefail
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
if [[ ! -v TEST_HOST ]]; then
  tools=$("$here/../kubernetes/tools") || { echo "$tools"; exit 77; }
  PATH=$tools:$PATH exec "$here/../test-host" "$0" "$(realpath "$1")" "$(realpath "$2")"
fi
hostname head
work=/run/lab bare_path=/usr/bin:/bin stoker=/run/release/stoker
mkdir /run/release && mount --bind "$1" /run/release
# shellcheck source=tests/system/fixture/cluster.sh
. "$here/../fixture/cluster.sh"
on_exit :
new_cluster cluster
cd "$cluster"
# Certificates would expire.
sed -i '/^tls:/d' .config/stoker/config.yaml
"$here/../kubernetes/control-plane" "$work/plane" up
kube() { kubectl --kubeconfig "$work/plane/admin.conf" "$@" >/dev/null; }
controller_flags=(--kubeconfig "$work/plane/admin.conf" --kube-binding direct --gateway 127.0.0.1:8003)
# The users have no accounts.
controller_flags+=(--job-user shared)
# The notification of a cancelled job still waits at the backup.
controller_flags+=(--notify-command "! grep -q cancelled || sleep 25")
as_ada() { "${environment[@]}" "STOKER_TOKEN=$(<ada.token)" "$stoker" "$@"; }
submit() { as_ada submit - --parsable <<<"$1"; }
agent() {
  "${environment[@]}" "$stoker" agent --name "$1" --data-dir "$cluster/$1" "${@:2}" >"$1.out" 2>&1 &
  pids[$1]=$!
  await "agent $1" grep -q "registered as" "$1.out"
}
start_controller
agent n1 --gpus 4 --node-resources fpga=2 --node-labels zone=a --node-test /bin/true
cli node test n1

echo "-- users, secrets and queues"
cli token create ada --expires never >ada.token
cli token create bob --expires never >bob.token
cli user disable bob
cli queue create nlp --members ada --max-time 2d
echo secret-of-ada | as_ada secret set hf
# shellcheck disable=SC2016 # The jobs' shells expand them.
{
  echo "-- job 1: a replaced worker"
  submit '{name: gang, workers: 2, gpus: 1, retries: {scope: worker}, run: [sh, -c, "
    echo rank $RANK generation $STOKER_GENERATION; stoker-notify joined;
    if [ $RANK$STOKER_GENERATION = 00 ]; then sleep 3; exit 3; fi; [ $RANK = 1 ] || touch /run/replaced;
    until [ -e /run/replaced ]; do sleep 1; done; sleep 2; echo result >$STOKER_OUTPUT_DIR/model"]}'
  as_ada wait 1
  echo "-- job 2: held, with a checkpoint, an upload and a secret"
  mkdir files && echo uploaded-text >files/note
  submit '{name: train, queue: default, gpus: 1, upload: files, secrets: {TOKEN: hf}, requests: {fpga: 1}, run: [sh, -c, "
    if [ -n \"$STOKER_RESUME_FROM\" ]; then exec echo $TOKEN $(cat note $STOKER_RESUME_FROM); fi;
    cd $STOKER_CHECKPOINT_DIR; echo weights-of-step-7 >step-7;
    stoker-notify checkpoint --step 7 --path $PWD/step-7; sleep 600"]}'
}
await "the checkpoint" prints "step 7" cli job 2
cli drain n1
cli requeue 2
await "job 2 to wait" prints ,PD, cli jobs -o csv
as_ada hold 2
cli update 2 --queue nlp --time 3h
as_ada update 2 --node-selector zone=a

echo "-- job 3: held, one worker a node; job 4: held after a node lacked its account"
submit '{name: mpi, held: true, workers: 2, onePerNode: true, launcher: mpi, run: [hostname]}'
agent n2 --gpus 1 --job-user submitter
submit '{name: stranger, run: [id]}'
await "job 4 to lack its account" prints AccountMissing cli jobs
as_ada hold 4
cli undrain n1
cli drain n2
stop n2

echo "-- jobs 5 and 6: a service with a canary; a key and its usage"
mkdir chat && cp /run/release/examples/service/server.py chat
echo '{kind: Service, name: chat, gpus: 0.25, upload: chat, run: [python3, server.py], readiness: {http: /health},
  queue: default, rollout: {timeout: 0s}}' >chat.yaml
as_ada submit chat.yaml --wait
as_ada key create --model chat --tokens 5M/day --rate 100/minute --expires never >ada.key
curl -fsS -H "Authorization: Bearer $(<ada.key)" http://127.0.0.1:8003/v1/chat/completions \
  -d '{"model": "chat", "messages": [{"role": "user", "content": "hello"}]}'
as_ada submit chat.yaml --env GREETING=hi --canary 10 --wait
as_ada service canary chat 25
await "the usage" prints chat cli usage --tokens --by model

echo "-- job 7: a gang of pods that changes while it waits, is protected, and loses a finished pod"
pod() {
  kube create -f - <<<"{kind: Pod, apiVersion: v1, metadata: {name: $1, annotations: {stoker.io/on-failure: replace},
    labels: {stoker.io/gang: pods, stoker.io/gang-size: '2'}}, spec: {schedulerName: stoker, restartPolicy: Never,
    containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: $2, example.com/nic: 1}}}]}}"
}
pod pod-0 2
pod pod-1 8
await "job 7" cli job 7
kube delete pod pod-1
pod pod-1 4
size='{cpu: 64, memory: 512Gi, pods: 110, nvidia.com/gpu: 8, example.com/nic: 4}'
kube create -f - <<<"{kind: Node, apiVersion: v1, metadata: {name: k1},
  status: {conditions: [{type: Ready, status: 'True'}], capacity: $size, allocatable: $size}}"
await "the pods" job_is 7 "SCHEDULED 1"
for name in pod-0 pod-1; do kube patch pod $name --subresource status -p '{"status": {"phase": "Running"}}'; done
await "the pods" job_is 7 "RUNNING 1"
kube create poddisruptionbudget pods --selector stoker.io/gang=pods --min-available 2
kube patch pod pod-1 --subresource status -p '{"status": {"phase": "Succeeded"}}'
await "free GPUs" prints 2/6/0/8 cli nodes -o csv

echo "-- a topology, a hard budget, a changed key and a deleted user"
echo 'SwitchName=leaf7 Nodes=n[1-2]' >topology.conf
cli topology set topology.conf
cli queue create short --nodes n1 --max-grace 20s --budget 100/24h
as_ada key update "$(as_ada key list -o name)" --max-open 8
cli token create eve >/dev/null
cli user delete eve

echo "-- job 8: a script in a partition, requeued after its end and renamed; job 9: forced to end; job 10: a sweep with setup"
as_ada compat slurm -- sbatch --wait -p short -A nlp -t 5 -o /dev/null --wrap true
as_ada compat slurm -- scontrol requeuehold 8
as_ada compat slurm -- scontrol update JobId=8 JobName=renamed
submit '{name: forced, queue: default, gpus: 0, notify: {to: ada, on: [started, ended]},
  run: "stoker-notify progress --step 3 --loss 1.25; sleep 600"}'
await "the stored loss" prints loss zcat controller/curves.json.gz
cli cancel --force 9
# shellcheck disable=SC2016 # The job's shell expands it.
submit '{name: sweep, queue: default, held: true, gpus: 0, matrix: {LR: [0.1, 0.01]}, setup: "true", run: "echo rate $LR"}'

echo "-- a policy, a queue with a tier and rules for use; job 13: measured, and run twice; a node on probation"
cli policy lostAfter=3m
cli queue create lab --tier 2 --protected true --idle-gpus 30m --idle-action requeue --power 250
echo 'busy -1 0 0' >answers
gcc -shared -fPIC "-DSTATE=\"$PWD/answers\"" -o libnvidia-ml.so.1 /run/release/agent/src/test/resources/nvml-stand-in.c
environment+=("LD_LIBRARY_PATH=$PWD")
agent n3 --power-caps true --kernel-log off --node-labels driver=stand-in
submit '{name: measured, queue: lab, gpus: 1, nodeSelector: {driver: stand-in}, checkpoint: {framework: auto}, run: sleep 6}'
as_ada wait 13
as_ada requeue 13
as_ada wait 13
kill -KILL "${pids[n3]}"
await "the loss of n3" prints '"LOST"' cli node n3 -o json
agent n3 --power-caps true --kernel-log off --node-labels driver=stand-in
await "the probation" prints probation cli health n3
cli drain n3
stop n3

echo "-- queues that own a node and inherit less; job 14: resumed after its failure; job 15: reads its output"
cli queue create robotics --owns n2 --max-time 1d --quota 1
cli queue create robotics/notebooks --no-inherit max-time
cli queue set robotics --quota none
# shellcheck disable=SC2016 # The jobs' shells expand them.
{
  submit '{name: resumed, queue: default, gpus: 0, retries: 0, run: [sh, -c, "
    if [ -n \"$STOKER_RESUME_FROM\" ]; then exec cp $STOKER_RESUME_FROM $STOKER_OUTPUT_DIR/answer; fi;
    cd $STOKER_CHECKPOINT_DIR; echo weights-of-step-9 >step-9;
    stoker-notify checkpoint --step 9 --path $PWD/step-9; sleep 2; exit 1"]}'
  await "job 14 to fail" job_is 14 "FAILED 1"
  as_ada requeue 14 --resume
  as_ada wait 14
  as_ada run --name reader --queue default --gpus 0 -d afterok:14 -- sh -c 'cat $STOKER_INPUT_DIR/answer'
}

echo "-- settings from a file; jobs 16 and 17: a workflow's run with a shared, named result; job 18: roles"
cli apply - <<<'{kind: Lab, queues: {vision: {budgetPerUser: 50, budgetPerUserWindow: month}}}'
# shellcheck disable=SC2016 # The jobs' shells expand them.
{
  as_ada submit - --wait <<<'{name: pipeline, queue: default, gpus: 0, labels: {project: digits}, jobs: {
    fit: {result: model, run: "echo named-weights >$STOKER_OUTPUT_DIR/weights"},
    check: {inputs: {model: fit}, run: "cat $STOKER_INPUT_MODEL/weights"}}}'
  await "the named result" prints ready as_ada results
  as_ada result share model --with queue:nlp
  as_ada submit - --wait <<<'{name: pair, queue: default, roles: [{name: trainer, primary: true, gpus: 0, run: sleep 1},
    {name: server, gpus: 0, ports: [http], run: sleep 600}]}'
  echo "-- job 19: held, with a private variable, a cached setup and a named input; job 20: a search"
  submit '{name: private, queue: default, gpus: 0, held: true, env: {WORD: private-word}, privateEnv: [WORD],
    upload: files, setup: "true", setupKey: [note], inputs: {model: model}, run: "echo $WORD $(cat $STOKER_INPUT_MODEL/weights)"}'
  as_ada submit - --wait <<<'{name: search, queue: default, gpus: 0, matrix: {X: [1, 2]}, search: {metric: loss, goal: min},
    run: "stoker-notify progress --step 1 --loss $X; sleep 2"}'
}

echo "-- a backup, and a second timeline from its snapshot, with one more job"
cli backup cluster.backup --authority
stop controller
mv controller first
cli restore cluster.backup --data-dir controller
cli token resume --all --data-dir controller
start_controller
later=$(submit '{name: later, queue: nlp, run: "echo after the restore; until [ -e /run/end ]; do sleep 0.1; done"}')
await "its start" job_is "$later" "RUNNING 1"
# Its exit is reported late.
kill -STOP "${pids[n1]}" && touch /run/end && sleep 3.5 && kill -CONT "${pids[n1]}"
as_ada wait "$later"
stop n1
stop controller
rm -f "$2"
# Each start writes the programs and libraries again.
find first/journal controller n1 cluster.backup ./*.token ada.key -type f |
  grep -Ev '^(controller/(logs|history/native)|n1/(logs|agent/bin))/' | sort | zip -qX9 "$2" -@
