#!/bin/bash
# PyTorch 2.x, Lightning and submitit from conda-forge, unmodified, and worker replacement; on CPUs with virtual GPUs.
# usage: tests/system/pytorch.sh [CHECK...]     all checks without a name
# The benchmarks failover_times and failover_rescue_times run only by name.
# STOKER_TORCH_ENV names an environment to use instead of installing one; STOKER_LAUNCHER another launcher.
# piece: frameworks 160s shared lightning_default_launcher lightning_sbatch lightning_srun_requeue torchrun_elastic torchrun_save_and_requeue submitit_map_array
# piece: cards 120s shared cards_one_worker cards_packed_gang cards_step late_worker_example
# piece: sweep 120s shared sweep_example
# piece: protocol 180s shared failover_protocol
# piece: warm 280s shared failover_warm
# piece: resume 200s shared failover_resume
# piece: generated 100s shared failover_generated
# piece: transformers-4 120s shared failover_resume_4
# piece: libraries 90s shared failover_libraries
# piece: trackers 120s shared failover_trackers
# piece: launchers 300s shared resume_python resume_torchrun resume_accelerate resume_srun resume_container resume_fsdp resume_example
# piece: rescue 240s alone failover_rescue
# piece: rescue-frameworks 150s shared failover_rescue_frameworks
# piece: replacement 300s shared failover_replacement
# piece: cases 180s alone failover_cases
# piece: faults 340s alone failover_faults
# needs: jq jq
# needs: curl curl
# needs: g++ g++
set -euo pipefail
# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
programs=$PWD/tests/system/pytorch
stoker=${STOKER_LAUNCHER:-$PWD/stoker}
torch=${STOKER_TORCH_ENV:-$STOKER_CACHE/pytorch-env}
require jq
[[ -v STOKER_TORCH_ENV ]] || conda_environment "$torch" python=3.12 pytorch-cpu=2.13 lightning=2.6 submitit=1.5 \
  transformers=5.17 accelerate=1.13 torchdata=0.11
torch4=$STOKER_CACHE/transformers-4-env
[[ $* != *resume_4* ]] || conda_environment "$torch4" python=3.12 pytorch-cpu=2.13 lightning=2.6 transformers=4.57 \
  accelerate=1.13
# With the trackers, conda-forge resolves to this older PyTorch.
trackers=$STOKER_CACHE/trackers-env
[[ $* != *trackers* ]] || conda_environment "$trackers" python=3.12 pytorch-cpu=2.10 lightning=2.6 transformers=5.17 \
  accelerate=1.13 tensorboard=2.20 wandb=0.25 mlflow-skinny=3.10
libraries=$STOKER_CACHE/libraries-env deepspeed=$STOKER_CACHE/deepspeed-env
if [[ $* = *libraries* ]]; then
  conda_environment "$libraries" python=3.12 pytorch-cpu=2.13 lightning=2.6 transformers=5.17 accelerate=1.13 \
    datasets=5 optuna=4 pydantic=2 py-cpuinfo psutil
  # Named by its address, the package comes without its dependencies, which include CUDA.
  [[ -e $deepspeed/installed ]] ||
    conda_environment "$deepspeed" "$(micromamba search -c conda-forge --json deepspeed=0.14 | jq -r '.result.pkgs[0].url')"
fi
isolate "$@"

work=$(mktemp -d)
# shellcheck source=tests/system/fixture/cluster.sh
. tests/system/fixture/cluster.sh
clean_up() {
  if [[ -v pids[up] ]]; then "$stoker" jobs -o name 2>/dev/null | xargs -r "$stoker" cancel >/dev/null 2>&1 || true; fi
  end_daemons
  rm -rf "$work"
}
on_exit clean_up

next_port && http=$port
next_port && raft=$port
next_port && agents=$port
export STOKER_SERVER=http://127.0.0.1:$http PATH=$torch/bin:$work/bin:$PATH OMP_NUM_THREADS=1
start_single_node() {
  "$stoker" up --insecure-loopback --gpus 4 --data-dir "$work/data" --http "127.0.0.1:$http" \
    --raft "127.0.0.1:$raft" --agents "127.0.0.1:$agents" >"$work/up.out" 2>&1 &
  pids[up]=$!
  await "the cluster" grep -q 'Stoker is up' "$work/up.out"
}
mkdir "$work/bin"
for name in sbatch srun sacct scancel scontrol; do
  printf '#!/bin/bash\nexec %q compat slurm -- %s "$@"\n' "$stoker" "$name" >"$work/bin/$name"
  chmod +x "$work/bin/$name"
done

cli() { "$stoker" "$@"; }

# Submits the job file or script that comes in, and sets $job. Its log is printed when a check fails.
submit() {
  cat >"$1"
  job=$(cli submit "$1" --workdir "$PWD" --parsable 2>submit.err) || fail "$1: $(cat submit.err)"
  cli logs "$job" -f >"$work/job.out" 2>&1 &
}

has_ended() { [[ $(cli job "$job" -o json | jq -r .status.state) =~ COMPLETED|FAILED|CANCELLED|TIMED_OUT ]]; }

completes_in_attempt() {
  await "the end of job $job" has_ended
  job_is "$job" "COMPLETED $1" || fail "expected COMPLETED in attempt $1: $(cli job "$job")"
}

holds() { [[ $(sort "$1" | xargs) = "$2" ]] || fail "$1: expected '$2', found '$(sort "$1" | xargs)'"; }

lightning_default_launcher() {
  submit job.yaml <<YAML
gpus: 2
retries: 0
run: [python, "$programs/fit.py"]
YAML
  completes_in_attempt 1
  holds ranks "0/2 1/2"
}

lightning_sbatch() {
  submit job.sh <<SCRIPT
#!/bin/bash
#SBATCH --gres=gpu:2
python "$programs/fit.py"
SCRIPT
  completes_in_attempt 1
  holds ranks "0/2 1/2"
}

# Lightning saves on the signal, calls `scontrol requeue`, and finds its checkpoint again.
lightning_srun_requeue() {
  submit job.sh <<SCRIPT
#!/bin/bash
#SBATCH --ntasks-per-node=2 --gpus-per-node=2 --signal=SIGUSR1@90 --output=job.out
srun python "$programs/fit.py" until-requeued
SCRIPT
  await "training" test -e training
  scancel --signal=USR1 "$job"
  completes_in_attempt 2
  holds ranks "0/2 1/2"
  [[ $(grep -c 'Requeued SLURM job' job.out) = 1 ]] || fail "expected one requeue: $(cat job.out)"
  [[ $(cat first-step) -gt 0 ]] || fail "the second attempt began at step $(cat first-step)"
}

trains_on() { [[ $(cat size) = "$1" ]]; }

torchrun_elastic() {
  submit job.yaml <<YAML
workers: 2
gpus: 1
elastic: {min: 2, max: 3}
retries: 0
run: [torchrun, "$programs/steps.py"]
YAML
  await "two ranks" trains_on 2
  cli update "$job" --workers 3 >/dev/null
  await "three ranks" trains_on 3
  cli update "$job" --workers 2 >/dev/null
  await "two ranks again" trains_on 2
  touch stop
  completes_in_attempt 1
}

# Both ranks end with 75 and torchrun with 1. The job has no retries.
torchrun_save_and_requeue() {
  submit job.yaml <<YAML
gpus: 2
retries: 0
checkpoint: {signal: USR1}
run: [torchrun, "$programs/steps.py"]
YAML
  await "two ranks" trains_on 2
  cli checkpoint "$job" >/dev/null
  await "the resumed attempt" test -s resumed
  touch stop
  completes_in_attempt 2
}

# What Accelerate, Transformers and Lightning decide where they find GPUs: decides JOB_KEYS COMMAND EXPECTED
decides() {
  rm -f decisions
  submit job.yaml <<<"{$1, retries: 0, run: '$2 $programs/with_cards.py'}"
  completes_in_attempt 1
  holds decisions "$3"
}
cards_one_worker() {
  decides "gpus: 1" python NO:1/1x1/alone
  decides "gpus: 2" python NO:1/2x1/starts-ranks
}
cards_packed_gang() { decides "workers: 2, gpus: 1" python "MULTI_GPU:2/1x2/joins MULTI_GPU:2/1x2/joins"; }
cards_step() { decides "gpus: 4, launcher: batch" "srun python" NO:1/4x1/alone; }

late_worker_example() {
  ln -sf "$stoker" "$work/bin/stoker"
  cp "$programs"/../../../examples/cluster-check/late[-_]worker.* .
  timeout 150 "$stoker" submit late-worker.yaml -e BACKEND=gloo --wait >"$work/job.out" 2>&1 || fail "the check of a late worker"
}

# From a search to a served model, as docs/jobs/sweeps.md does it.
sweep_example() {
  cp "$programs"/../../../examples/sweep/*.{py,yaml} .
  timeout 900 "$stoker" submit workflow.yaml --wait >"$work/job.out" 2>&1 || fail "the workflow of the sweep"
  cli tasks tune -o json >tasks.json
  jq -e '[.items[].state] | unique == ["COMPLETED", "STOPPED"]' tasks.json >/dev/null || fail "$(cli tasks tune)"
  local best answer
  best=$(jq -r '.items | map(select(.state == "COMPLETED")) | min_by(.metrics.eval_loss) | select(.best).values.LR' tasks.json)
  [[ $best && $(cli logs evaluate) = *"LR=$best "* ]] || fail "expected the best task's LR=$best: $(cli logs evaluate)"
  answer=$(curl -sS "http://127.0.0.1:$((http + 3))/s/sorter/sort/314159")
  [[ $answer = 113459 ]] || fail "expected 113459 from the service, found $answer"
  cli service delete sorter >/dev/null
}

submitit_map_array() {
  timeout 150 python "$programs/sweep.py" >"$work/job.out" 2>&1 || fail "submitit: $(tail -n 5 logs/*.err)"
}

# shellcheck source=tests/system/pytorch/resume.sh
. "$programs/resume.sh"

# These checks start a cluster of their own, with three agents.
failover() {
  env -u STOKER_SERVER -u STOKER_LEASE ${lease:+"STOKER_LEASE=$lease"} STOKER_LAUNCHER="$stoker" \
    PYTHONPATH="$programs/../../../python" python -u "$programs/${program:-failover.py}" "$@" ||
    fail "worker replacement"
}
rescue() { program=rescue.py failover "$@"; }
failover_rescue() { rescue faults preemption spares straggler groups; }
failover_rescue_times() { rescue times; }
failover_times() { BENCHMARK=yes failover scopes warm_spare overhead sharded regrouping; }
# Another piece may take the CPU from these agents for longer than the default lease, which would restart a gang.
failover_rescue_frameworks() { lease=30s rescue times; }
failover_replacement() { lease=30s failover scopes warm_spare overhead sharded; }
failover_cases() { failover example frozen_rank drain several_ranks_scale_and_restart plain_ddp torchrun; }
failover_faults() { failover thirty_faults; }
unit_tests() { PYTHONPATH="$programs/../../../python${more:+:$more}" python -m unittest discover -s "$programs/../../../python/tests" -p "$@"; }
failover_protocol() { FAULT_ROUNDS=50 unit_tests 'test_torch*.py'; }
failover_warm() { unit_tests 'test_warm*.py'; }
failover_resume() { unit_tests 'test_resume*.py'; }
failover_generated() { unit_tests test_generated.py; }
failover_trackers() { PATH=$trackers/bin:$PATH unit_tests test_resume.py -k trackers; }
failover_libraries() {
  PATH=$libraries/bin:$PATH unit_tests 'test_resume*.py' -k optuna -k test_tables
  PATH=$libraries/bin:$PATH more=$deepspeed/lib/python3.12/site-packages unit_tests test_resume.py -k deepspeed
}
failover_resume_4() { PATH=$torch4/bin:$PATH unit_tests test_resume.py -k transformers -k older_one; }

(($#)) || set -- resume_{python,torchrun,accelerate,srun,container,fsdp,example} failover_resume failover_generated \
  failover_protocol failover_warm failover_rescue failover_rescue_frameworks \
  failover_replacement failover_cases failover_faults lightning_default_launcher \
  lightning_sbatch lightning_srun_requeue torchrun_elastic torchrun_save_and_requeue submitit_map_array \
  cards_{one_worker,packed_gang,step} late_worker_example sweep_example
for check; do
  echo "-- $check (at $SECONDS s)"
  [[ $check = failover_* || -v pids[up] ]] || start_single_node
  mkdir "$work/$check"
  cd "$work/$check"
  "$check"
done
echo "all passed after $SECONDS s"
