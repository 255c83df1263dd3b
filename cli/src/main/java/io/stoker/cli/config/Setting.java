package io.stoker.cli.config;

import io.stoker.model.policy.PolicySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Every setting there is.
public enum Setting {
    HTTP(
            "http",
            "127.0.0.1:8000",
            Kind.ADDRESS,
            "listen address of the API, the dashboard and the metrics"),
    RAFT("raft", "127.0.0.1:8001", Kind.ADDRESS, "where the other controllers reach this one"),
    AGENTS(
            "agents",
            "127.0.0.1:8002",
            Kind.ADDRESSES,
            "where agents reach the controller; an agent may be given several"),
    GATEWAY(
            "gateway",
            "",
            Kind.ADDRESS_OR_OFF,
            "where the gateway takes requests for services; on for the http port plus 3, or off. Default on, but off for `stoker controller`"),
    GATEWAY_CERTIFICATE(
            "gatewayCertificate",
            "",
            Kind.TEXT,
            "PEM file with the gateway's certificate chain and PKCS #8 key; default the controller's certificate"),
    GATEWAY_PROXIES(
            "gatewayProxies",
            "",
            Kind.TEXT,
            "addresses or networks of load balancers, with commas between, whose X-Forwarded headers the gateway passes on"),
    DATA_DIR(
            "dataDir",
            "",
            Kind.TEXT,
            "directory for the journal, logs and job files; default $XDG_DATA_HOME/stoker"),
    NOTIFY_HOSTS(
            "notifyHosts",
            "",
            Kind.TEXT,
            "hosts whose webhooks jobs may name, such as hooks.example.org,*.chat.example.org:8443; default none"),
    KUBECONFIG(
            "kubeconfig",
            "",
            Kind.TEXT,
            "schedule the pods of this Kubernetes cluster: a file, or in-cluster; default none"),
    KUBE_NAMESPACE(
            "kubeNamespace",
            "",
            Kind.TEXT,
            "namespace for the pods of jobs with an image; default that of the kubeconfig"),
    KUBE_TEMPLATE_NAMESPACE(
            "kubeTemplateNamespace",
            "",
            Kind.KUBE_NAMESPACE,
            "namespace with the PodTemplates of queues, which only operators may write; default none"),
    KUBE_BINDING(
            "kubeBinding",
            "auto",
            Kind.KUBE_BINDING,
            "extender: a kube-scheduler filters the nodes for each pod; direct: Stoker binds alone; auto: direct until a kube-scheduler first calls"),
    KUBE_SCHEDULER_NAMES(
            "kubeSchedulerNames",
            "stoker",
            Kind.KUBE_NAMES,
            "the values of schedulerName that Stoker serves, separated by commas"),
    KUBE_LIMIT_GROWTH(
            "kubeLimitGrowth",
            "false",
            Kind.TRUTH,
            "whether a pod that a resize or a shared claim takes past its queue's limits is deleted after five minutes"),
    KUBE_RELEASE(
            "kubeRelease",
            "",
            Kind.TEXT,
            "Helm release in this pod's namespace whose Secrets the leader fills with tokens; the chart sets it"),
    NOTIFY_COMMAND(
            "notifyCommand",
            "",
            Kind.TEXT,
            "shell command that delivers other notifications, such as mail; default none"),
    ADMIT_COMMAND(
            "admitCommand",
            "",
            Kind.TEXT,
            "shell command that may refuse or change each job before it is accepted; default none"),
    RESULT_STORE(
            "resultStore",
            "",
            Kind.STORE,
            "where controllers keep results beyond the nodes' disks: a shared directory, or s3://BUCKET/PREFIX; default none"),
    HISTORY(
            "history",
            "",
            Kind.DATABASE,
            "database of ended jobs and usage: jdbc:postgresql://HOST/DATABASE?user=NAME, or off; default SQLite in the data directory"),
    HISTORY_RETENTION(
            "historyRetention",
            "400d",
            Kind.RETENTION,
            "how long the history keeps ended jobs, faults and hourly sums; daily sums stay"),
    HISTORY_MAX_SIZE(
            "historyMaxSize",
            "64GiB",
            Kind.SIZE,
            "maximum size of the job history; the oldest jobs are deleted first, usage totals are kept"),
    SERVER(
            "server",
            "",
            Kind.TEXT,
            "controller URLs for commands, tried in order; default http:// and the http setting"),
    LISTEN(
            "listen",
            "127.0.0.1",
            Kind.TEXT,
            "address of this machine where http, raft and agents listen, unless they are set themselves"),
    ADVERTISE(
            "advertise",
            "",
            Kind.HOST,
            "name or address of this controller in join lines and for other controllers; default where it listens, or for 0.0.0.0 this machine's first address"),
    CERTIFICATE_NAMES(
            "certificateNames",
            "",
            Kind.HOSTS,
            "further names and addresses in this controller's certificate, with commas between; at most 32"),
    PUBLIC_URL(
            "publicUrl",
            "",
            Kind.URL,
            "where browsers reach the API and the dashboard through a reverse proxy, such as https://stoker.example.org; default none"),
    TLS(
            "tls",
            "auto",
            Kind.TLS,
            "auto: TLS on ports that other machines can reach; on: TLS on all ports; off: no TLS, allowed on 127.0.0.1 only"),
    CA(
            "ca",
            "",
            Kind.TEXT,
            "CA certificate file for verifying an https server; detected by default"),
    NODE_ADDRESS(
            "nodeAddress",
            "",
            Kind.TEXT,
            "where other nodes reach this one; default the address it reaches its controller from"),
    GPUS(
            "gpus",
            "",
            Kind.GPUS,
            "virtual GPU slots of this node where it has no real GPU; default its cores, 64 at most"),
    NODE_NAME(
            "nodeName",
            "",
            Kind.TEXT,
            "this machine's name as a node and as a controller; default its host name"),
    NODE_BANDWIDTH(
            "nodeBandwidth",
            "",
            Kind.RATE,
            "network bandwidth that jobs may ask for on this node, such as 100Gbit; default none"),
    NODE_SCRATCH(
            "nodeScratch",
            "",
            Kind.SIZE,
            "local scratch space that jobs may ask for on this node, such as 2TiB; default none"),
    NODE_CHECKPOINTS(
            "nodeCheckpoints",
            "",
            Kind.SIZE,
            "maximum disk space for checkpoints on this node, such as 500GiB; default half of the disk"),
    NODE_OUTPUTS(
            "nodeOutputs",
            "",
            Kind.TEXT,
            "where jobs leave outputs for those after them; a directory that all nodes share, default this node's data directory"),
    NODE_OUTPUT_KEEP(
            "nodeOutputKeep",
            "",
            Kind.SPAN,
            "how long this node keeps outputs and checkpoints of jobs that ended, unless they say otherwise; by default until the disk lacks room. Nothing in nodeOutputs is deleted"),
    NODE_OUTPUT_KEEP_MAX(
            "nodeOutputKeepMax",
            "0s",
            Kind.SPAN,
            "maximum keepOutputs on this node; 0s for no maximum"),
    NODE_OUTPUT_LIMIT(
            "nodeOutputLimit",
            "",
            Kind.SIZE,
            "maximum disk space for outputs of ended jobs on this node, such as 500GiB; the user with most loses the oldest first. By default they go when less than a fifth of the disk is free"),
    NODE_LOG_LIMIT(
            "nodeLogLimit",
            "256MiB",
            Kind.SIZE,
            "maximum log size per worker on this node; the middle of a longer log is dropped"),
    NODE_LOG_KEEP(
            "nodeLogKeep",
            "14d",
            Kind.SPAN,
            "how long this node keeps worker logs, unless the job sets its own time"),
    NODE_LOGS(
            "nodeLogs",
            "",
            Kind.SIZE,
            "maximum disk space for the files of ended workers on this node, such as 50GiB; default a tenth of the disk"),
    NODE_IMAGES(
            "nodeImages",
            "",
            Kind.TEXT,
            "directory of root file systems that jobs may name as `image`; default images in this node's data directory"),
    IMAGE_REGISTRIES(
            "imageRegistries",
            "",
            Kind.TEXT,
            "where this node may pull the `image` of a job from, as HOST[:PORT][/PATH] joined by commas; default nowhere"),
    IMAGE_PULL_TIMEOUT(
            "imagePullTimeout", "30m", Kind.SPAN, "time after which the pull of an image fails"),
    NODE_IMAGE_KEEP(
            "nodeImageKeep",
            "0s",
            Kind.SPAN,
            "delete an image that this node has pulled once no job has used it for this long; 0s keeps all"),
    NODE_IMAGE_CACHE(
            "nodeImageCache",
            "100GiB",
            Kind.SIZE,
            "disk space for the unpacked images of batch jobs; the least recently used are deleted first"),
    PIN_CORES(
            "pinCores",
            "auto",
            Kind.TEXT,
            "give workers that ask for whole cores their own, near their GPUs: true, false, or auto for nodes with real GPUs"),
    NODE_ENV(
            "nodeEnv",
            "",
            Kind.TEXT,
            "variables for every worker on this node, as NAME=VALUE separated by spaces, such as NCCL_IB_HCA=mlx5_0,mlx5_1"),
    MPI_DEFAULT(
            "mpiDefault",
            "",
            Kind.TEXT,
            "what srun without --mpi offers its tasks: pmix, pmi2, auto for both, or none; by default MPI fails to start in a step of several tasks"),
    PMIX_LIBRARY(
            "pmixLibrary",
            "",
            Kind.TEXT,
            "the path of this node's libpmix.so; by default it is searched for"),
    NODE_PROCESSES(
            "nodeProcesses",
            "",
            Kind.COUNT,
            "maximum processes and threads per worker on this node; default 1024 per core, at least 4096"),
    NODE_DISK_RATE(
            "nodeDiskRate",
            "",
            Kind.SIZE,
            "maximum read and write rate per worker and disk, in bytes per second, such as 500MiB; default no limit"),
    NEW_PRIVILEGES(
            "newPrivileges",
            "false",
            Kind.TRUTH,
            "whether jobs on this node may gain privileges, as sudo does"),
    JOB_USER(
            "jobUser",
            "",
            Kind.TEXT,
            "Unix account of jobs: submitter, allotted for an id of each user's own, shared for the agent's, or a name. Nodes follow their controller unless they set it; by default only the owner's jobs run as the agent"),
    SYSTEM_USERS(
            "systemUsers",
            "",
            Kind.TEXT,
            "system accounts, with commas, that may run jobs as their submitter; default none"),
    PRIVATE_TMP(
            "privateTmp",
            "false",
            Kind.TRUTH,
            "whether each worker on this node has a /tmp of its own"),
    GPU_SHARING(
            "gpuSharing",
            "none",
            Kind.SHARING,
            "isolation between workers that share a GPU on this node: none, or memory (CUDA MPS)"),
    NODE_LABELS(
            "nodeLabels",
            "",
            Kind.LABELS,
            "labels of this node for nodeSelector and --constraint, such as zone=a,nvme; at most 64"),
    GPU_NAMES(
            "gpuNames",
            "",
            Kind.GPU_NAMES,
            "further names that jobs may use for this node's GPUs, such as ampere, or big=0-1,small=2-3"),
    NODE_RESOURCES(
            "nodeResources",
            "",
            Kind.COUNTS,
            "named resources that jobs may request on this node, such as efa=4,fpga=1; at most 16"),
    NODE_RACK("nodeRack", "", Kind.TEXT, "the rack this node stands in"),
    NODE_BLOCK("nodeBlock", "", Kind.TEXT, "the block of racks this node stands in"),
    NODE_ROW("nodeRow", "", Kind.TEXT, "the row of blocks this node stands in"),
    NODE_ISLANDS(
            "nodeIslands",
            "",
            Kind.TEXT,
            "GPUs that NVLink joins, such as 0-3,4-7; default what the driver reports"),
    HOST_ROOT(
            "hostRoot",
            "/",
            Kind.TEXT,
            "the folder below which the agent reads the machine's sys, proc and dev"),
    EXPECTED_GPUS(
            "expectedGpus",
            "",
            Kind.TEXT,
            "GPUs that the driver must list, or the node is drained; default those on the PCI bus"),
    EXPECTED_PORTS(
            "expectedPorts",
            "",
            Kind.TEXT,
            "InfiniBand, RoCE or EFA ports that must be active; default those that were active before"),
    EXCLUDE_GPUS(
            "excludeGpus",
            "",
            Kind.TEXT,
            "GPUs that no job gets, by the driver's index, UUID or type, such as 0,T400"),
    RDMA_PORTS("rdmaPorts", "", Kind.TEXT, "the RDMA ports that jobs use, such as mlx5_0,mlx5_1/1"),
    INTEGRATED_GPUS("integratedGpus", "false", Kind.TRUTH, "offer any AMD processor's graphics"),
    POWER_CAPS("powerCaps", "false", Kind.TRUTH, "limit whole GPUs to their job's power"),
    POWER_CAP_CELSIUS(
            "powerCapCelsius",
            "0",
            Kind.TEXT,
            "GPU temperature above which powerCaps lowers the limit; 0 for never"),
    POWER_CAP_CARBON(
            "powerCapCarbon",
            "0",
            Kind.TEXT,
            "g CO2e/kWh above which powerCaps lowers the limit; 0 for never"),
    SHAPE_INTERFACE(
            "shapeInterface",
            "",
            Kind.TEXT,
            "network interface, such as eth0, on which a worker sends no faster than it requested"),
    GPU_RESET(
            "gpuReset",
            "",
            Kind.TEXT,
            "shell command that resets the faulted GPUs in STOKER_GPU_UUIDS once the node is drained and idle"),
    NODE_MOUNTS(
            "nodeMounts",
            "",
            Kind.TEXT,
            "files and folders of this node that every container gets, such as /data,/opt/nccl:/opt/nccl:ro"),
    NODE_METRICS(
            "nodeMetrics",
            "off",
            Kind.ADDRESS_OR_OFF,
            "where this node's agent serves /metrics, such as 127.0.0.1:8004, or off; other addresses than loopback speak TLS and need nodeMetricsToken"),
    NODE_METRICS_TOKEN(
            "nodeMetricsToken",
            "",
            Kind.TEXT,
            "file with the bearer token that a scraper of this node must send: 16 to 1024 characters"),
    KERNEL_LOG(
            "kernelLog",
            "/dev/kmsg",
            Kind.TEXT,
            "where the GPU driver's errors are read, or off; /dev/kmsg only on a node with real GPUs"),
    HEALTH_CHECK(
            "healthCheck",
            "",
            Kind.TEXT,
            "shell command that checks this node; while it fails, the node is drained"),
    PROLOG("prolog", "", Kind.TEXT, "shell command before each worker; a failure drains the node"),
    EPILOG("epilog", "", Kind.TEXT, "shell command after each worker; a failure drains the node"),
    HEALTH_INTERVAL("healthInterval", "5m", Kind.SPAN, "time between two health checks"),
    HEALTH_TIMEOUT(
            "healthTimeout",
            "1m",
            Kind.SPAN,
            "time limit of a health check, a prolog or an epilog"),
    NODE_TEST(
            "nodeTest",
            "",
            Kind.TEXT,
            "shell command that must pass on the idle node at its first join, after a reboot or repair, and on request"),
    NODE_TEST_TIMEOUT(
            "nodeTestTimeout", "30m", Kind.SPAN, "time limit of a node test, at most 24h"),
    INSECURE_LOOPBACK(
            "insecureLoopback",
            "false",
            Kind.TRUTH,
            "allow all local users full access to the API without a token"),
    REQUEST_RATE(
            "requestRate",
            "100",
            Kind.COUNT,
            "rate limit per user, in requests per second, with bursts of up to 10 times that; cluster administrators are exempt"),
    SIGN_IN_SOCKET(
            "signInSocket",
            "",
            Kind.TEXT,
            "Unix socket by which users of the controller's machine sign in as submitters; by default controllers open none, and commands try /run/stoker/sign-in.sock"),
    OIDC_ISSUER(
            "oidc.issuer",
            "",
            Kind.TEXT,
            "URL of an OpenID Connect issuer whose tokens are accepted; default none"),
    OIDC_AUDIENCE(
            "oidc.audience",
            "stoker",
            Kind.TEXT,
            "required audience of OpenID Connect tokens; beside the default, oidc.clientId counts too"),
    OIDC_CLIENT_ID(
            "oidc.clientId",
            "",
            Kind.TEXT,
            "the issuer's client at which users sign in; default oidc.audience"),
    OIDC_CLIENT_SECRET_FILE(
            "oidc.clientSecretFile", "", Kind.TEXT, "file with that client's secret; default none"),
    OIDC_DOMAIN(
            "oidc.domain",
            "",
            Kind.TEXT,
            "domain whose verified addresses become account names; other addresses are then refused. A grant to * needs it, or the word any for every account of the issuer"),
    OIDC_SCOPES(
            "oidc.scopes",
            "openid profile email offline_access",
            Kind.TEXT,
            "scopes that a sign-in requests"),
    OIDC_USER_CLAIM(
            "oidc.userClaim",
            "preferred_username",
            Kind.TEXT,
            "OpenID Connect claim that holds the user name"),
    OIDC_GROUPS_CLAIM(
            "oidc.groupsClaim", "groups", Kind.TEXT, "OpenID Connect claim that lists the groups"),
    OIDC_GRANTS(
            "oidc.grants",
            "",
            Kind.TEXT,
            "roles of OpenID Connect groups: comma-separated GROUP=ROLE or GROUP=ROLE:QUEUE+QUEUE; the first match applies, and the group * is everybody; by default nobody gets in"),
    PROFILE(
            "profile",
            "standard",
            Kind.PROFILE,
            "standard (1 s, 3 s, 8 s) or relaxed (5 s, 10 s, 20 s)"),
    HEARTBEAT("heartbeat", "1s", Kind.SPAN, "interval between an agent's heartbeats"),
    SUSPECT(
            "suspect",
            "3s",
            Kind.SPAN,
            "time without a heartbeat after which a node gets no new jobs"),
    LEASE(
            "lease",
            "8s",
            Kind.SPAN,
            "time without a heartbeat after which the jobs of a node restart elsewhere, plus their lostAfter"),
    ELECTION_TIMEOUT(
            "electionTimeout",
            "4s",
            Kind.SPAN,
            "how long the leading controller may be silent before the others elect a new one, and how long a vote may take; a killed leader is replaced at once"),
    AGGREGATE_FROM(
            "aggregateFrom",
            "32",
            Kind.COUNT,
            "minimum number of nodes in a block for relaying their heartbeats through one of them; above 128 turns relaying off"),
    POLICY_ORDER(
            "policy.order",
            PolicySpec.DEFAULT.order(),
            Kind.ORDER,
            "job ordering policy of a new cluster"),
    POLICY_PLACE(
            "policy.place",
            PolicySpec.DEFAULT.place(),
            Kind.PLACE,
            "placement policy of a new cluster"),
    POLICY_BACKFILL(
            "policy.backfill",
            PolicySpec.DEFAULT.backfill(),
            Kind.BACKFILL,
            "backfill policy of a new cluster: none, easy or conservative"),
    POLICY_BACKFILL_DEPTH(
            "policy.backfillDepth",
            "0",
            Kind.BACKFILL_DEPTH,
            "number of pending jobs that conservative backfill plans for, in a new cluster: up to 100000, or 0 for the default"),
    POLICY_USER_SHARE(
            "policy.userShare",
            String.valueOf(PolicySpec.DEFAULT.userShare()),
            Kind.TRUTH,
            "whether users share each queue by their use, in a new cluster"),
    POLICY_LOST_AFTER(
            "policy.lostAfter",
            PolicySpec.DEFAULT.lostAfterMillis() / 60_000 + "m",
            Kind.SPAN,
            "how long programs and batch scripts keep running on an unreachable node, in a new cluster: 0 to 30d"),
    POLICY_PRIVATE_SHM(
            "policy.privateShm",
            String.valueOf(PolicySpec.DEFAULT.privateShm()),
            Kind.TRUTH,
            "whether a job has its own /dev/shm on each node, in a new cluster"),
    POLICY_PREEMPTION(
            "policy.preemption",
            PolicySpec.DEFAULT.preemption(),
            Kind.PREEMPTION,
            "preemption policy of a new cluster: off, priority, order or tier"),
    LOG_LEVEL("log.level", "info", Kind.LEVEL, "minimum level of logged messages"),
    LOG_FORMAT("log.format", "text", Kind.LOG_FORMAT, "text or json"),
    LOG_FILE("log.file", "", Kind.TEXT, "log file; default in the data directory");

    private final String key;
    private final String builtIn;
    private final Kind kind;
    private final String meaning;

    Setting(String key, String builtIn, Kind kind, String meaning) {
        this.key = key;
        this.builtIn = builtIn;
        this.kind = kind;
        this.meaning = meaning;
    }

    /// {@return its name in a file, such as `log.level`}
    public String key() {
        return key;
    }

    /// {@return its value when nobody sets it; empty when it follows from something else}
    public String builtIn() {
        return builtIn;
    }

    /// {@return what its value looks like}
    public Kind kind() {
        return kind;
    }

    /// {@return one line on it}
    public String meaning() {
        return meaning;
    }

    /// {@return its flag, such as `--log-level`}
    public String flag() {
        return "--" + words("-").toLowerCase(Locale.ROOT);
    }

    /// {@return its environment variable, such as `STOKER_LOG_LEVEL`; `STOKER_GPUS` is a worker's
    /// own}
    public String variable() {
        return this == GPUS
                ? "STOKER_VIRTUAL_GPUS"
                : "STOKER_" + words("_").toUpperCase(Locale.ROOT);
    }

    /// {@return the setting of this name in a file}
    public static Optional<Setting> named(String key) {
        for (Setting setting : values()) {
            if (setting.key.equals(key)) {
                return Optional.of(setting);
            }
        }
        return Optional.empty();
    }

    /// {@return all names, as they stand in a file}
    public static List<String> keys() {
        List<String> keys = new ArrayList<>();
        for (Setting setting : values()) {
            keys.add(setting.key);
        }
        return keys;
    }

    private String words(String joint) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            out.append(c == '.' ? joint : Character.isUpperCase(c) ? joint + c : String.valueOf(c));
        }
        return out.toString();
    }
}
