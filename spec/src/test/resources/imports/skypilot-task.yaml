name: notebook
workdir: src
envs: {MODEL: small}
secrets: {HF_TOKEN: x}
file_mounts: {/data: s3://bucket}
resources:
  infra: aws/eu-west-1
  accelerators: L4:2
  cpus: 4
  memory: 16
  disk_size: 200
  disk_tier: best
  use_spot: true
  image_id: docker:trainer
  ports: [8888]
  labels: {team: nlp}
  job_recovery: {strategy: FAILOVER, max_restarts_on_errors: 2, recover_on_exit_codes: [33]}
setup: echo ready
run: echo --port 8888 --seed 8888
