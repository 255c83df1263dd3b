package io.stoker.server.http;

/// The part of [ApiTour] about the runs of workflows.
record WorkflowTour(RecordedCluster api) {
    void run() {
        api.run(
                """
                POST /api/v1/workflows {'name':'tour','env':{'A':'1'},'jobs':{'a':{'run':'true','held':true},'chat':{'kind':'Service','run':'serve','inputs':{'model':'a'}}}} => /workflow /jobs
                POST /api/v1/workflows {'name':'tour','gpus':'many','result':'x','jobs':{'a':{'run':'true'},'b':{'run':'true'}}}
                POST /api/v1/jobs?dryRun {'name':'tour','schedule':'@daily','jobs':{'a':{'run':'true'}}} => /kind /spec/steps
                GET /api/v1/workflows?limit=1
                GET /api/v1/workflows/tour
                GET /api/v1/workflows/w999999
                POST /api/v1/workflows/tour/requeue {}
                POST /api/v1/workflows/tour/cancel {'reason':'wrong data'} => /status/state /jobs
                POST /api/v1/workflows/tour/cancel {}
                POST /api/v1/workflows/tour/requeue {'ifRunning':true}
                POST /api/v1/workflows/tour/requeue {} => /status/state
                POST /api/v1/workflows/tour/cancel {} => /status/state
                """);
    }
}
