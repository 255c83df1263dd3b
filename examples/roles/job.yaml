# A trainer that samples from two llama.cpp servers, on CPUs. The guide is docs/jobs/roles.md.
name: learn-digits
upload: .
setupKey: [tiny_model.py]
outputs: [bias.json]
roles:
  - name: trainer
    primary: true
    cpus: 0.5
    run: [python3, train.py]
  - name: server
    workers: 2
    cpus: 0.5
    ports: [http]
    env: {OMP_NUM_THREADS: "1"}
    setup: python3 tiny_model.py "$STOKER_SETUP_DIR/tiny.gguf"
    run: |
      echo $$ >"$STOKER_TMPDIR/server.pid"
      exec llama-server -m "$STOKER_SETUP_DIR/tiny.gguf" --host "$STOKER_HOST" --port "$PORT" \
        --offline --threads 1 --poll 0 --ctx-size 512 --cache-ram 0 --log-verbosity 1
