package io.stoker.server.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.IssuerUser;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.command.Command;
import io.stoker.model.command.IssuerUserCommand;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.raft.api.Admission;
import io.stoker.raft.api.JournalMember;
import io.stoker.raft.api.JournalStatus;
import io.stoker.server.port.Members;
import io.stoker.server.view.Views;
import io.stoker.server.view.WorkerUse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Calls every route of the API on a cluster that has some of everything.
final class ApiTour {
    private final RecordedCluster api;

    /// Secrets and ids that the server drew at random.
    final List<String> random = new ArrayList<>();

    final List<RecordedCluster.Call> calls;
    final List<String> streamed;

    ApiTour(Path auditFolder) throws IOException {
        try (RecordedCluster cluster = new RecordedCluster(auditFolder)) {
            api = cluster;
            setUp();
            submit();
            report();
            readJobs();
            changeJobs();
            preempt();
            schedulesAndReservations();
            nodesAndFaults();
            streams();
            shortCalls();
            access();
            errors();
            deadline();
            cluster();
            new ServiceTour(cluster).run(random::add);
            new PoolTour(cluster).run();
            new HealthTour(cluster).run();
            history();
            new ReplacementTour(cluster).run();
            new NodeTestTour(cluster).run();
            new ResultTour(cluster).run();
            new WorkflowTour(cluster).run();
            calls = cluster.calls;
            streamed = cluster.streamed;
        }
    }

    private void history() {
        api.run(
                """
                PUT /api/v1/prices/* {'value':2}
                PUT /api/v1/prices/carbon {'series':[400,200],'step':'12h','from':'+1h'}
                PUT /api/v1/prices/H100 {'value':-1,'from':'2020-01-01'}
                PUT /api/v1/prices/H100 {'value':'NaN','step':'1s'}
                PUT /api/v1/prices/energy {'hourly':[1,2],'utcOffset':'Europe/Berlin'}
                PUT /api/v1/prices/energy {}
                GET /api/v1/prices
                GET /api/v1/prices/h100
                DELETE /api/v1/prices/carbon?from=2h
                DELETE /api/v1/prices/energy
                GET /api/v1/usage?by=user,gpu-type => /items/0 /gaps
                GET /api/v1/usage?by=team
                GET /api/v1/usage?since=2030-01-08&until=2030-01-07
                GET /api/v1/usage?zone=Mars
                GET /api/v1/jobs/1/attempts
                GET /api/v1/jobs/1/exec
                GET /api/v1/jobs/1/stacks
                GET /api/v1/jobs/1/stdin
                GET /api/v1/jobs/1/stdout
                GET /api/v1/jobs/1/files
                GET /api/v1/jobs/1/task-files
                GET /api/v1/jobs/1/outputs
                DELETE /api/v1/jobs/1/outputs
                GET /api/v1/uploads
                GET /api/v1/uploads/0f3a
                GET /api/v1/jobs/1/port?port=web
                POST /api/v1/jobs {'run':'x','held':true} => /metadata/id
                POST /api/v1/jobs/18/node-selector {'nodeSelector':'!nvme'} => /spec/nodeSelector
                POST /api/v1/jobs/7/node-selector {'nodeSelector':'rack=r1'}
                PUT /api/v1/queues/team {'admission':{'members':['ada'],'maxPriority':'high','maxTimeSeconds':7200}}
                POST /api/v1/jobs/18/update {'time':'1h','priority':'low'} => /spec/time
                POST /api/v1/jobs/18/update {'queue':'team'}
                GET /api/v1/curves
                GET /api/v1/saved-logs
                GET /api/v1/history
                POST /api/v1/jobs/1/console
                POST /api/v1/consoles/1 {"text": "ls"}
                GET /api/v1/oidc
                POST /api/v1/oidc/device-codes
                POST /api/v1/oidc/tokens {}
                DELETE /api/v1/users/ada
                POST /api/v1/users/ada/disable
                POST /api/v1/users/ada/enable
                GET /api/v1/users?q=ada
                PUT /api/v1/secrets/hf {'value':'hf_123'}
                GET /api/v1/secrets
                DELETE /api/v1/secrets/hf
                GET /api/v1/jobs/1/resource-use
                GET /api/v1/jobs/1/outputs/list
                GET /api/v1/jobs/1/outputs/download
                GET /api/v1/jobs/1/logs/download?attempt=1
                GET /api/v1/jobs/18/logs/download
                POST /api/v1/jobs/1/outputs/accept-partial
                """);
    }

    private void setUp() {
        // A cluster without nodes takes a gang of any size.
        api.run(
                """
                POST /api/v1/jobs?dryRun {'run':'x','bandwidth':'2Gbit','scratch':'3GiB','workers':4,
                 'gpus':{'mig':'2g.20gb'},'begin':'2031-01-01T00:00:00Z','topology':{'required':'block',
                 'preferred':'rack','preferredFor':'9m','segment':2,'segmentLevel':'node',
                 'exclusive':'node','apart':{'key':'k','level':'rack'},'spares':1}}
                """);
        api.cluster.join("n0", Realm.REAL, 4);
        api.cluster.join("n1", Realm.REAL, 3);
        api.cluster.join("s0", Realm.SIMULATED, 2);
        api.run(
                """
                GET /api/v1/estimates/calibration
                GET /api/v1/user-shares
                PUT /api/v1/queues/research {'weight':3,'quotaGpuMilli':4000,'borrowGpuMilli':5000,
                 'lendGpuMilli':1000,'maxGpuMilli':9000,'maxJobsRunning':7,'maxGpuMilliPerUser':8000,
                 'maxJobsPerUser':6,'budgetGpuSeconds':9000000,'budgetWindowSeconds':86400,
                 'order':'fifo','place':'spread'}
                PUT /api/v1/queues/spare {} => /spec
                POST /api/v1/queues/spare/pause => /spec/paused
                POST /api/v1/queues/spare/resume => /spec/paused
                DELETE /api/v1/queues/spare => /metadata
                PUT /api/v1/power-budgets {'level':'rack','domain':'b1/r1','watts':90000}
                PUT /api/v1/policies {'preemption':'priority','ageingPerHour':7,'elastic':true}
                PATCH /api/v1/simulation {'seed':5,'paused':true}
                """);
    }

    private void submit() {
        api.run(
                """
                POST /api/v1/jobs {'name':'train','kind':'training','queue':'research','workers':2,
                 'gpus':{'type':['H100','A100'],'count':2,'memory':'8GiB'},'cpus':3,'memory':'5GiB',
                 'power':450,'run':['python','t.py'],'env':{'A':'1'},'secrets':{'HF':'hf'},
                 'workdir':'/data','labels':{'team':'nlp'},'task_id':'t1','priority':'low',
                 'time':{'limit':'3d','expected':'2d','deadline':'9d'},
                 'retries':{'max':4,'window':'1h','hangTimeout':'20d','noProgressRestarts':2,
                 'backoff':{'first':'2h','max':'7h'},'exitCodes':{'requeue':[7],'hold':[8],'fail':[9]},
                 'rules':[{'cause':'hang','action':'avoidNode'},{'exitCodes':[3],'action':'fail'}]},
                 'checkpoint':{'signal':'USR1','grace':'5m','lead':'6m','resumes':true,'every':'1d',
                 'restart':'8m','path':'/c'},'output':'o.log','image':'cuda','ranksPerWorker':2,
                 'progressPattern':'(?<step>[0-9]+)','keepLogs':'30d','outputs':['m.pt'],
                 'keepOutputs':'90d'}
                POST /api/v1/jobs {'name':'grow','run':'x','args':['a'],'gpus':1,'priority':'low',
                 'elastic':{'min':1,'max':2,'pause':'30d'},'preemption':{'minRun':'2s'}} => /spec
                POST /api/v1/jobs {'name':'sweep','array':'0-2%1','workload':'sleep','gpus':0.5,
                 'realm':'simulated'} => /metadata /status/tasks
                GET /api/v1/jobs/3/tasks?limit=2
                GET /api/v1/jobs/3/task-metrics
                POST /api/v1/jobs?dryRun {'run':'x','gpus':{'mig':'2g.20gb'}}
                POST /api/v1/jobs?dryRun {'run':'x','roles':[{'name':'a','workers':2,'cpus':3,
                 'gpus':'H100:1','memory':'2GiB'},{'name':'b','workers':3}]} => /spec/roles
                """);
        api.plan();
        api.run(
                """
                POST /api/v1/jobs {'name':'big','run':'x','workers':2,'gpus':3,'priority':50} => /metadata/id
                POST /api/v1/workflows {'name':'w','jobs':{'a':{'run':'x','held':true},
                 'b':{'run':'y','needs':['a']}}}
                POST /api/v1/jobs?dryRun {'name':'w','jobs':[{'name':'a','run':'x'}]}
                """);
        api.plan();
    }

    private void report() {
        var shell = api.cluster.controller();
        long epoch = shell.views().job(1).orElseThrow().attempts().getLast().epoch();
        api.cluster.hear(1, 5, CheckpointReport.saved(4, "/c/4", 10, 500));
        api.cluster.logs.put("1/0", "5|one\n7|three\n");
        shell.viewStore().use(new WorkerUse.Look(shell.now(), 1, epoch, 0, 10, 20, true, 0.5, 30));
        api.apply(at -> new Command.ReportStraggler(at, 1, epoch, 1, 3_000_000, 1_000_000));
        shell.viewStore().use(new WorkerUse.Look(shell.now(), 1, epoch, 0, 90, 70, true, 0.25, 60));
        shell.viewStore().heard(0, shell.now() - 1_500);
        shell.viewStore()
                .telemetry(
                        0,
                        List.of(
                                new Views.GpuReading(
                                        0, true, false, 0.75, 11, 63, 420, 5_500, 79, 2)));
        api.cluster.exit(4, 0, 0);
        api.settle();
    }

    private void readJobs() {
        api.run(
                """
                POST /api/v1/jobs/1/checkpoint {'timeout':'2m'} => /status
                GET /api/v1/jobs/1?fields=metadata,status.checkpoint,status.progress
                GET /api/v1/jobs/3_0 => /metadata /spec/workload /spec/gpus /status
                GET /api/v1/jobs?limit=2&sort=metadata.name => /metadata /items/0/status
                GET /api/v1/jobs?limit=3&fields=metadata.id,status.state,status.tasks,status.attempts
                GET /api/v1/jobs/1/why
                GET /api/v1/jobs/7/why
                GET /api/v1/jobs/7/why?quick
                GET /api/v1/jobs/1/events?limit=2
                GET /api/v1/jobs/1/logs
                GET /api/v1/jobs/7/logs
                GET /api/v1/jobs/1/lines
                GET /api/v1/jobs/7/lines
                GET /api/v1/lines?jobs=1,7
                GET /api/v1/jobs/1/last-error
                GET /api/v1/jobs/1/log-changes => /reset /ended /items
                GET /api/v1/services/none/log-changes
                GET /api/v1/sbatch-waits/unknown
                GET /api/v1/jobs/1/series
                GET /api/v1/jobs/1/efficiency
                GET /api/v1/jobs/7/efficiency
                GET /api/v1/jobs/1/profile
                POST /api/v1/estimates {'run':'x','cpus':1}
                POST /api/v1/estimates {'run':'x','gpus':4}
                POST /api/v1/what-if {'policy':{'order':'fair'},'addNodes':2,'loseNode':'n1',
                  'queue':'research','quotaGpus':8,'forecast':false}
                POST /api/v1/what-if {'queue':'research'}
                GET /api/v1/cluster/series => /kind
                GET /api/v1/cluster/series?minutes=0
                POST /api/v1/slurm/squeue {'options':{'format':'%i %t'},'words':[]}
                GET /api/v1/queues
                GET /api/v1/queues/research => /status
                GET /api/v1/power-budgets
                """);
        api.call(api.admin, "GET /api/v1/jobs/1/logs", "Accept", "text/plain");
        api.call(api.admin, "GET /api/v1/jobs/1/lines", "Accept", "text/plain");
    }

    private void changeJobs() {
        api.run(
                """
                POST /api/v1/jobs/7/hold => /status/heldBy /status/reason
                POST /api/v1/jobs/7/release => /status/heldBy
                POST /api/v1/jobs/hold {'jobs':['999']}
                POST /api/v1/jobs/release {'jobs':['7_1']}
                POST /api/v1/jobs/cancel {'jobs':['999'],'reason':'typo'}
                POST /api/v1/jobs/requeue {'jobs':['999'],'restart':true}
                POST /api/v1/jobs/update {'jobs':['999'],'priority':'low'}
                POST /api/v1/jobs/scale {'jobs':['999'],'workers':2}
                POST /api/v1/jobs/node-selector {'jobs':['999'],'nodeSelector':''}
                POST /api/v1/jobs/dependencies {'jobs':['999'],'dependencies':''}
                POST /api/v1/jobs/accept-partial {'jobs':['999']}
                POST /api/v1/jobs/delete-outputs {'jobs':['999']}
                GET /api/v1/job-set?jobs=7,999,1&fields=metadata.id
                GET /api/v1/job-ends?jobs=7,1,999&fields=metadata.id,status.state
                POST /api/v1/jobs/7/priority {'priority':'high'} => /spec/priority
                POST /api/v1/jobs/7/dependencies {'dependencies':'afterok:1'} => /spec/dependencies
                POST /api/v1/jobs/2/scale {'workers':1} => /spec/elastic
                POST /api/v1/jobs/7/cancel {'reason':'not needed'} => /status
                DELETE /api/v1/jobs/9 => /status/state
                """);
        api.plan();
        for (int i = 0; i < 2; i++) {
            api.call(
                    api.admin,
                    "POST /api/v1/jobs {'run':'x','held':true} => /metadata/id",
                    "Idempotency-Key",
                    "k1");
            api.call(
                    api.admin,
                    "POST /api/v1/jobs/8/release => /status/heldBy",
                    "Idempotency-Key",
                    "k2");
        }
    }

    private void preempt() {
        api.run(
                "POST /api/v1/jobs {'run':'x','gpus':1,'workers':3,'priority':1000} => /metadata/id");
        api.plan();
        JsonNode decisions = api.call(api.admin, "GET /api/v1/decisions").get("items");
        for (String action : List.of("placement", "claim", "eviction")) {
            String id =
                    decisions
                            .valueStream()
                            .filter(one -> one.get("action").asText().equals(action))
                            .findFirst()
                            .orElseThrow()
                            .get("id")
                            .asText();
            api.run("GET /api/v1/decisions/" + id);
        }
        api.run("GET /api/v1/plans/" + decisions.at("/0/id").asText().split("\\.")[0]);
        api.cluster.exit(1, 1, 1);
        api.settle();
        api.run(
                """
                GET /api/v1/jobs/1 => /status
                GET /api/v1/jobs/1/why?quick => /history /deadline
                GET /api/v1/jobs/1/efficiency => /time /gpu
                POST /api/v1/jobs/11/requeue {'reason':'again'} => /metadata/id
                """);
    }

    private void schedulesAndReservations() {
        api.run(
                """
                PUT /api/v1/schedules/daily {'name':'daily','run':'x','held':true,
                 'schedule':{'cron':'0 6 * * 3','zone':'Europe/Paris','overlap':'queue'}}
                POST /api/v1/jobs?dryRun {'name':'d','run':'x','schedule':'@weekly'} => /status /dryRun
                """);
        var schedule = api.cluster.controller().views().schedules().iterator().next();
        for (int week = 0; week < 2; week++) {
            long dueAt = schedule.nextAt() + week * 7 * 86_400_000L;
            api.apply(at -> new Command.RunSchedule(at, "daily", dueAt, dueAt + 7 * 86_400_000L));
        }
        api.run(
                """
                GET /api/v1/schedules => /metadata /items/0/status
                POST /api/v1/schedules/daily/pause => /spec/paused /status
                POST /api/v1/schedules/daily/resume => /spec/paused
                GET /api/v1/schedules/daily => /metadata
                DELETE /api/v1/schedules/daily => /metadata
                POST /api/v1/reservations {'name':'talk','start':'2030-02-01T00:00:00Z','duration':'2h',
                 'nodes':['n1'],'queues':['research'],'users':['ada'],'note':'demo'}
                POST /api/v1/reservations {'name':'patch','kind':'maintenance','cron':'0 3 1 * *',
                 'zone':'UTC','duration':'1h','block':'b1','rack':'r1'} => /metadata
                GET /api/v1/reservations?q=pat
                GET /api/v1/reservations/talk => /metadata
                DELETE /api/v1/reservations/talk => /metadata
                """);
    }

    private void nodesAndFaults() {
        api.plan();
        api.apply(at ->
                new Command.ReportFault(
                        at, 0, new FaultReport(FaultKind.GPU_ERROR, 3, true, "Xid 79")));
        api.run(
                """
                GET /api/v1/nodes/n0
                GET /api/v1/nodes?realm=simulated => /metadata /items/0/status
                GET /api/v1/nodes/0/gpus?limit=2
                GET /api/v1/gpus?state=allocated&fields=node,index,jobs
                GET /api/v1/free-gpus
                GET /api/v1/gpu-holders
                GET /api/v1/nodes/s0/jobs?fields=metadata.task
                GET /api/v1/nodes/0/events
                GET /api/v1/topology
                POST /api/v1/faults {'kind':'gpu_slow','node':'s0','gpu':1,'durationSeconds':30}
                GET /api/v1/faults
                POST /api/v1/faults/1/clear
                GET /api/v1/faults/1 => /status
                GET /api/v1/fault-summary?since=15m
                GET /api/v1/wait-reasons
                """);
        int spare = api.cluster.join("n9", Realm.REAL, 1);
        api.run(
                """
                POST /api/v1/nodes/n9/drain {'reason':'repair'} => /status
                POST /api/v1/nodes/n9/undrain => /status/display
                """);
        api.apply(at -> new Command.SuspectNode(at, spare));
        api.apply(at -> new Command.ClearSuspicion(at, spare));
        api.apply(at -> new Command.SuspectNode(at, spare));
        api.run("POST /api/v1/nodes/n9/mark-lost => /status/state /status/stateReason");
    }

    private void streams() throws IOException {
        String id = api.stream("topics=heatmap,faults,job:99", 5);
        api.apply(at ->
                new Command.ReportFault(
                        at, 2, new FaultReport(FaultKind.GPU_SLOW, 1, false, "slow")));
        api.run(
                """
                POST /api/v1/nodes/n9/remove
                POST /api/v1/jobs/10/release => /status/heldBy
                """);
        api.stream("topics=jobs,nodes,faults,events&lastEventId=" + id, 5);
        api.stream("topics=faults&lastEventId=other-1", 3);
    }

    private void shortCalls() {
        api.run(
                """
                POST /submit {'workload':'compute','size':4,'priority':'high','gpus':0}
                POST /tasks {'task_id':'t2','duration':60,'memory_required':16}
                GET /status/4
                GET /tasks
                GET /tasks/t2
                GET /cluster/status
                GET /nodes
                GET /nodes/n0
                POST /scheduler/run
                """);
    }

    private void access() {
        String ada = api.door.let("ada", AccessRole.SUBMITTER, "research");
        JsonNode token =
                api.call(
                        api.admin,
                        "POST /api/v1/tokens {'user':'bo','role':'viewer','queues':['a'],'note':'n','expires':'2d'}");
        String code =
                api.call(ada, "POST /api/v1/sessions/links").get("path").asText().split("=")[1];
        JsonNode session = api.call("", "POST /api/v1/sessions {'code':'" + code + "'}");
        String cookie = api.calls.getLast().reply().header("set-cookie").split(";")[0];
        JsonNode tokens = api.call(api.admin, "GET /api/v1/tokens");
        random.add(
                api.call(
                                "",
                                "GET /api/v1/identity/proof?token=stoker_00000000&nonce="
                                        + "0".repeat(32))
                        .get("proof")
                        .asText());
        random.addAll(
                List.of(cookie, token.get("secret").asText(), code, session.get("csrf").asText()));
        random.addAll(List.of(token.get("id").asText(), tokens.at("/items/3/id").asText()));
        api.call(ada, "GET /api/v1/identity");
        api.call(ada, "GET /api/v1/jobs?fields=metadata.id,spec.workload,spec.env");
        api.call(ada, "GET /api/v1/events?limit=1000&fields=sequence");
        api.call(ada, "GET /api/v1/decisions");
        api.call(ada, "DELETE /api/v1/sessions");
        api.call("", "GET /api/v1/jobs");
        api.run("DELETE /api/v1/tokens/" + token.get("id").asText());
        api.cluster.ask(at ->
                new IssuerUserCommand.LinkIssuerUser(
                        at, new IssuerUser("cy", "https://login.example.org", "17")));
        api.run("POST /api/v1/oidc-users {'name':'di','subject':'18'}");
        api.run("GET /api/v1/oidc-users");
        api.run("DELETE /api/v1/oidc-users/cy");
        api.call(api.admin, "GET /api/v1/audit?limit=3")
                .findValues("hash")
                .forEach(hash -> random.add(hash.asText()));
    }

    private void errors() {
        api.run(
                """
                POST /api/v1/jobs {'run':'x','gpu':1,'realm':'moon'}
                POST /api/v1/jobs {'run':
                POST /api/v1/jobs {'run':'x','gpus':64}
                POST /api/v1/jobs {'run':'x','gpus':4,'workers':1,
                 'time':{'limit':'2d','deadline':{'in':'1d','admission':'guaranteed'}}}
                GET /api/v1/jobs/999
                GET /api/v1/jobs?limit=0
                GET /api/v1/nothing
                PUT /api/v1/jobs
                OPTIONS /api/v1/jobs
                DELETE /api/v1/controllers/controller
                """);
        api.call(api.admin, "POST /api/v1/jobs {'run':'y'}", "Idempotency-Key", "k1");
        api.call(api.admin, "POST /api/v1/jobs/1/hold", "Origin", "http://elsewhere.invalid");
    }

    private void deadline() {
        JsonNode job =
                api.call(
                        api.admin,
                        "POST /api/v1/jobs {'run':'x','time':{'limit':'1h','deadline':{'in':'9d','admission':'guaranteed'}}} => /spec/time");
        api.run(
                "GET /api/v1/jobs/%1$s => /status/deadline\nDELETE /api/v1/jobs/%1$s => /status/state"
                        .formatted(job.at("/metadata/id")));
    }

    private void cluster() {
        api.run(
                """
                DELETE /api/v1/power-budgets {'level':'rack','domain':'b1/r1'}
                GET /api/v1/cluster
                GET /api/v1/policies => /spec
                POST /api/v1/lab?dryRun=true {'kind':'Lab','queues':{'default':{'members':['ada']}}}
                GET /api/v1/lab
                GET /api/v1/simulation => /spec
                GET /api/v1/controllers
                GET /api/v1/events?limit=1000&fields=type,severity,object,message,fields,decision
                GET /healthz
                GET /readyz
                GET /version => /name /version /api
                GET / => /name /version /dashboard /docs /redoc /openapi /metrics /endpoints/0
                GET /problems => /problems/0
                GET /problems/forbidden
                GET /openapi.json => /openapi
                HEAD /docs
                HEAD /redoc
                HEAD /metrics
                HEAD /metrics/gpu
                HEAD /api/v1/state
                HEAD /api/v1/backup
                POST /api/v1/backup/failure
                HEAD /api/v1/stream
                """);
        api.cluster.among(new Admitting(), true);
        api.run(
                "POST /api/v1/controllers {'name':'c2','raft':'127.0.0.1:2','http':'127.0.0.1:3','agents':'127.0.0.1:4'}");
    }

    private static final class Admitting implements Members {
        @Override
        public Admission admit(JournalMember member, Optional<String> seat, Optional<Long> clock) {
            return new Admission(new UUID(1, 2), "s2", new TreeMap<>(Map.of("s2", member)));
        }

        @Override
        public JournalStatus status() {
            return ALONE.status();
        }

        @Override
        public String self() {
            return ALONE.self();
        }

        @Override
        public Optional<JournalMember> leader() {
            return ALONE.leader();
        }

        @Override
        public long heardMillis() {
            return 0;
        }

        @Override
        public void remove(String name) {
            throw new UnsupportedOperationException();
        }
    }
}
