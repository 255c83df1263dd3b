name: train
roles:
  - name: trainer
    image: trainer
    entrypoint: train
    num_replicas: 4
    min_replicas: 2
    max_retries: 2
    retry_policy: REPLICA
    port_map: {c10d: 29500}
    resource: {cpu: 8, gpu: 4, memMB: 4096, devices: {vpc.amazonaws.com/efa: 4}, capabilities: {instance-type: p4d}}
