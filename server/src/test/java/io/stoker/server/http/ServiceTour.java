package io.stoker.server.http;

import io.stoker.model.Command;
import io.stoker.model.FeatureLevel;

/// The part of [ApiTour] about services.
record ServiceTour(RecordedCluster api) {
    void run() {
        api.cluster.ask(at -> new Command.RaiseFeatureLevel(at, FeatureLevel.NEWEST));
        api.run(
                """
                POST /api/v1/services {'kind':'Service','name':'chat','run':'x','gpus':0,
                 'replicas':{'min':0,'max':8,'target':{'rate':'90/m'},'cooldown':'9m'},
                 'readiness':{'http':'/health'},'liveness':{'period':'7s'},'drain':'2m',
                 'route':{'balance':'prefix','rateLimit':'100/s','models':['org/Chat']}}
                POST /api/v1/jobs?dryRun {'kind':'Service','name':'chat','run':'x'} => /kind /replaced /dryRun
                PUT /api/v1/services/chat {'name':'chat','run':'y','replicas':0} => /status/revisions /replaced
                POST /api/v1/services/chat/rollback {} => /status/revision
                POST /api/v1/services/chat/scale {'min':0,'max':2} => /spec/replicas
                POST /api/v1/services/chat/scale {'min':3}
                GET /api/v1/services => /metadata /items/0/metadata
                GET /api/v1/services/chat => /status/state
                GET /api/v1/services/chat/endpoints
                DELETE /api/v1/services/chat => /metadata
                GET /api/v1/services/chat
                """);
    }
}
