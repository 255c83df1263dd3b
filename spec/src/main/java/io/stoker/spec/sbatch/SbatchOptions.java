package io.stoker.spec.sbatch;

import io.stoker.spec.sbatch.SbatchOption.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// All options of `sbatch`, and what becomes of each. The manual's table is made from this one.
public final class SbatchOptions {

    /// Columns: short letter, long name (`=` needs a value, `?` may have one), `SBATCH_` variable,
    /// fate, what it becomes or why it does not. A dash stands for nothing.
    private static final String TABLE =
            """
            J job-name=            JOB_NAME         mapped       `name`; without it the script's file name
            p partition=           PARTITION        mapped       `queue`
            N nodes=               -                mapped       `workers` and `onePerNode`, at most one for each task; of a range, the least that holds the tasks
            n ntasks=              -                mapped       `ranksPerWorker`, a core for each, and `workers` where nodes are not given
            - ntasks-per-node=     -                mapped       `ranksPerWorker`
            - ntasks-per-gpu=      -                mapped       `ranksPerWorker`
            c cpus-per-task=       -                mapped       `cpus`, times the tasks of a node
            - cpus-per-gpu=        CPUS_PER_GPU     mapped       `cpus`, times the GPUs of a node
            - mincpus=             -                mapped       `cpus`, at least so many
            G gpus=                GPUS             mapped       `gpus`, divided by the nodes
            - gpus-per-node=       GPUS_PER_NODE    mapped       `gpus`
            - gpus-per-task=       GPUS_PER_TASK    mapped       `gpus`, times the tasks of a node; `srun` gives each task its own
            - gres=                GRES             mapped       `gpus`, for `gpu` and `mps`; `requests` for other resources
            - mem=                 MEM_PER_NODE     mapped       `memory`
            - mem-per-cpu=         MEM_PER_CPU      mapped       `memory`, times the cores of a node
            - mem-per-gpu=         MEM_PER_GPU      mapped       `memory`, times the GPUs of a node
            - tmp=                 -                mapped       `scratch`
            t time=                TIMELIMIT        mapped       `time.limit`, rounded up to minutes
            b begin=               -                mapped       `time.begin`
            - deadline=            -                mapped       `time.deadline`
            a array=               ARRAY_INX        mapped       `array`
            d dependency=          -                mapped       `dependencies`
            H hold                 -                mapped       `held`
            - reservation=         RESERVATION      mapped       `reservation`
            - segment=             -                mapped       `topology.segment`
            - requeue              REQUEUE          mapped       what happens anyway: a lost node or a preemption starts the job again
            - signal=              SIGNAL           mapped       `checkpoint.signal` and `checkpoint.lead`: for the tasks of steps, or with `B:` for the script alone
            - no-requeue           NO_REQUEUE       mapped       `retries.rules` and `STOKER_NO_REQUEUE`: a lost node or a preemption ends the job
            D chdir=               -                mapped       `workdir`; without it the directory of the submission
            - wrap=                -                mapped       `run`
            - export=              EXPORT           mapped       `env`
            A account=             ACCOUNT          mapped       the label `account`; a queue of that name is charged for the job
            q qos=                 QOS              mapped       the label `qos`; the queue `qos/NAME` gives its priority and limits
            - comment=             -                mapped       the label `comment`
            - wckey=               WCKEY            mapped       the label `wckey`
            W wait                 WAIT             mapped       waits for the job's end and ends with its code
            - parsable             -                mapped       prints the id alone
            - test-only            -                mapped       says when the job would start, and submits nothing
            Q quiet                -                mapped       prints nothing but errors
            - exclusive?           EXCLUSIVE        mapped       `wholeNodes`: all GPUs and cores of each node; with `user` or `mcs`, only `topology.exclusive: node`
            - switches=            REQ_SWITCH       approximated `topology.preferred: rack`
            - contiguous           -                approximated `topology.preferred: rack`
            - nice?                -                approximated `priority`: 500 less the adjustment
            - priority=            -                approximated `priority`, on Stoker's scale: 500 is usual
            o output=              OUTPUT           mapped       `output`, beside the log that Stoker keeps; `sbatch` says `slurm-%j.out` itself
            e error=               ERROR            mapped       a file for errors; `stoker logs` has both streams
            - open-mode=           OPEN_MODE        mapped       `output.append`
            - acctg-freq=          ACCTG_FREQ       ignored      everything is measured at one rate
            - batch=               BATCH            ignored      the script runs on the first node
            S core-spec=           CORE_SPEC        ignored      no cores are set apart
            - thread-spec=         THREAD_SPEC      ignored      no cores are set apart
            - cores-per-socket=    -                ignored      cores are counted, not where they sit
            - sockets-per-node=    -                ignored      cores are counted, not where they sit
            - threads-per-core=    THREADS_PER_CORE ignored      cores are counted, not where they sit
            - ntasks-per-core=     -                ignored      cores are counted, not where they sit
            - ntasks-per-socket=   -                ignored      cores are counted, not where they sit
            B extra-node-info=     -                ignored      cores are counted, not where they sit
            - hint=                HINT             ignored      tasks are not bound to cores
            - mem-bind=            MEM_BIND         ignored      tasks are not bound to memory
            - gpu-bind=            GPU_BIND         mapped       `SLURM_GPU_BIND`, which `srun` follows
            - tres-bind=           TRES_BIND        ignored      tasks are not bound to devices
            - gres-flags=          GRES_FLAGS       ignored      tasks are not bound to devices
            m distribution=        DISTRIBUTION     mapped       `SLURM_DISTRIBUTION`, which `srun` follows
            - cpu-freq=            CPU_FREQ_REQ     ignored      the node's own setting stays
            - gpu-freq=            GPU_FREQ         ignored      the node's own setting stays
            - power=               POWER            ignored      power budgets are the cluster's
            - delay-boot=          DELAY_BOOT       ignored      nodes are not booted for jobs
            - wait-all-nodes=      WAIT_ALL_NODES   ignored      a job starts when all its nodes are ready
            - get-user-env?        GET_USER_ENV     ignored      the submitter's variables are passed on
            - ignore-pbs           IGNORE_PBS       ignored      only #SBATCH and #STOKER lines are read
            - kill-on-invalid-dep= -                ignored      a job that can never start stays in the list: `stoker cancel`
            - mail-type=           -                approximated `notify.on`, sent by the operator's `notifyCommand` if there is one; nothing is sent before a time limit or for tasks
            - mail-user=           -                mapped       `notify.to`
            - mcs-label=           -                ignored      there are no such labels
            - network=             NETWORK          ignored      the network is as it is
            k no-kill?             NO_KILL          ignored      a lost node starts the job again
            O overcommit           OVERCOMMIT       mapped       `cpus`: those of one task on each node
            s oversubscribe        -                ignored      nodes are shared anyway
            - prefer=              -                ignored      features are never preferred; `--constraint` requires them
            - profile=             PROFILE          ignored      usage is measured for every job
            - propagate?           -                ignored      limits are the node's
            - reboot               -                ignored      nodes are not booted for jobs
            - spread-job           SPREAD_JOB       ignored      the cluster's policy places workers
            - spread-segments      -                ignored      the cluster's policy places workers
            - consolidate-segments -                ignored      the cluster's policy places workers
            - time-min=            -                ignored      a limit is never shortened
            - use-min-nodes        USE_MIN_NODES    ignored      the least number of nodes is taken anyway
            - extra=               -                ignored      only people read it
            - oom-kill-step?       -                ignored      the kernel chooses what it kills
            - resv-ports?          -                ignored      `MASTER_PORT` is free for the job
            - stepmgr              -                ignored      the script's node manages its steps anyway
            v verbose              DEBUG            ignored      `stoker submit --explain` tells more
            C constraint=          CONSTRAINT       mapped       `nodeSelector`: a feature is a label or a GPU type; `&` and `|`, without counts or brackets
            w nodelist=            -                approximated `nodeSelector`: only these nodes
            F nodefile=            -                refused      list the nodes in `--nodelist`
            x exclude=             -                mapped       `nodeSelector`
            i input=               INPUT            refused      except `/dev/null`; let the script read it: `program < FILE`
            L licenses=            -                ignored      licences are not counted; a queue with a limit of running jobs can stand for one
            - gpus-per-socket=     -                mapped       `gpus`, times `--sockets-per-node`
            - tres-per-task=       -                mapped       as `--cpus-per-task` and `--gpus-per-task`
            - container=           CONTAINER        refused      name the image with `--container-image`
            - container-id=        CONTAINER_ID     refused      name the image with `--container-image`
            - image=               -                refused      an option of Shifter; use `srun --container-image` in place of `shifter`
            - module=              -                refused      an option of Shifter; mount libraries with `--container-mounts`
            - environment=         -                refused      name the file's image and mounts with `--container-image` and `--container-mounts`
            - container-image=     -                mapped       the script and its steps run in this image
            - container-mounts=    -                mapped       the node's directories in that container
            - container-name=      -                mapped       steps of the job use that container again
            - container-workdir=   -                mapped       where programs start in it
            - container-env=       -                mapped       variables that win over the image's
            - container-save=      -                mapped       writes it to a `.sqsh` file at the end
            - container-mount-home -                mapped       mounts the home directory
            - no-container-mount-home -             mapped       the default
            - container-remap-root -                mapped       the user appears as root
            - no-container-remap-root -             mapped       the default
            - container-entrypoint -                mapped       runs the image's entry point first
            - no-container-entrypoint -             mapped       the default
            - container-entrypoint-log -            mapped       shows what the entry point prints
            - container-writable   -                mapped       the default
            - container-readonly   -                mapped       the image's files cannot be changed
            - bb=                  -                refused      there are no burst buffers; copy files in the script
            - bbf=                 -                refused      there are no burst buffers; copy files in the script
            M clusters=            CLUSTERS         refused      `stoker submit --server URL` names another cluster; an #SBATCH line only gets a warning
            - cluster-constraint=  -                refused      `stoker submit --server URL` names another cluster
            - export-file=         -                refused      read it in the script: `source FILE`
            - uid=                 -                refused      a job runs for who submits it
            - gid=                 -                refused      a job runs for who submits it
            """;

    private static final List<SbatchOption> ALL = read(TABLE);

    private SbatchOptions() {}

    /// {@return the options of a table with the columns of [#TABLE]}
    static List<SbatchOption> read(String table) {
        List<SbatchOption> all = new ArrayList<>();
        table.lines()
                .forEach(line -> {
                    String[] columns = line.split(" +", 5);
                    String word = columns[1];
                    Value value =
                            word.endsWith("=")
                                    ? Value.NEEDED
                                    : word.endsWith("?") ? Value.POSSIBLE : Value.NONE;
                    String name = value == Value.NONE ? word : word.substring(0, word.length() - 1);
                    char letter = columns[0].equals("-") ? ' ' : columns[0].charAt(0);
                    String variable = columns[2].equals("-") ? "" : "SBATCH_" + columns[2];
                    Fate fate = Fate.valueOf(columns[3].toUpperCase(Locale.ROOT));
                    all.add(new SbatchOption(name, letter, value, variable, fate, columns[4]));
                });
        return List.copyOf(all);
    }

    /// {@return all options, those that mean something first}
    public static List<SbatchOption> all() {
        return ALL;
    }
}
