# shellcheck shell=bash disable=SC2154
# Checks of pytorch.sh: `checkpoint.framework: auto` under each launcher.
trainer=$programs/../../../python/tests/scripts/with_drawn_trainer.py

is_protected() { cli job "$job" | grep -E 'protection +checkpoints' >/dev/null; }

# The script never saves by itself. It is stopped once, and must run each step once in each rank: repeats_no_step RANKS
repeats_no_step() {
  await "the training" test -e events
  await "its protection" is_protected
  cli requeue "$job" >/dev/null
  await "the last step" grep -q '"end"' events
  completes_in_attempt 2
  jq -se --argjson ranks "$1" '[.[] | select(.kind == "batch").step] | sort == [range(12 * $ranks) / $ranks | floor]' \
    events >/dev/null || fail "expected each step $1 times, found $(jq .step events | xargs)"
}

# resumes RANKS COMMAND...
resumes() {
  mkdir site
  echo 'open("customized", "w").close()' >site/sitecustomize.py
  submit job.yaml <<YAML
gpus: $1
retries: 0
checkpoint: {framework: auto}
env: {DRAW: "2", PAUSE: "1.2", VARIANT: "${variant:-}", PYTHONPATH: site}
run: ${*:2} "$trainer"
YAML
  repeats_no_step "$1"
  [[ -e customized ]] || fail "the job's own sitecustomize did not run"
}

resume_python() { resumes 1 python; }
resume_torchrun() { resumes 2 torchrun; }
resume_accelerate() { resumes 1 accelerate launch --cpu; }
resume_fsdp() { variant=sharded resumes 2 torchrun; }

resume_srun() {
  submit job.sh <<SCRIPT
#!/bin/bash
#SBATCH --gpus=2
#STOKER checkpoint.framework=auto
DRAW=2 PAUSE=1.2 srun $* torchrun --standalone --nproc-per-node 2 "$trainer"
SCRIPT
  repeats_no_step 2
}

resume_container() {
  mkdir -p image/{etc,tmp,usr/bin}
  cp /bin/sh image/usr/bin/
  ln -s usr/{bin,sbin,lib,lib64} image/
  trainer=$(realpath "$trainer")
  resume_srun --container-image="$PWD/image" --container-env=PATH --container-workdir="$PWD" \
    --container-mounts="/usr,$torch,${trainer%/*},$PWD"
}

resume_example() {
  cp "$programs"/../../../examples/cluster-check/rescue.* .
  timeout 150 "$stoker" submit rescue.yaml --wait >"$work/job.out" 2>&1 || fail "the check of a new cluster"
}
