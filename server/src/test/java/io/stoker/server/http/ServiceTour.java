package io.stoker.server.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Consumer;

/// The part of [ApiTour] about services.
record ServiceTour(RecordedCluster api) {
    /// @param random takes the texts that differ between runs
    void run(Consumer<String> random) {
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
                POST /api/v1/services/chat/restart => /status/revision
                POST /api/v1/services/chat/canary {'percent':100}
                POST /api/v1/services/chat/promote {}
                POST /api/v1/services/chat/abort {}
                POST /api/v1/services/chat/hand-over {'user':'nobody-known'}
                GET /api/v1/services/chat/endpoints
                GET /api/v1/routing/table => /services/0/rules /services/0/targets
                POST /api/v1/routing/caller => /user /queues
                PUT /api/v1/gateways/g1 {'url':'https://g1:8003','index':1,'healthy':[7],
                  'builtIn':false,'draining':[],'ejected':[],'failing':[],
                  'loads':[{'service':'other','millis':1000,'concurrency':2.5E-4,'requests':0,'queued':0,'waiting':0}]}
                PUT /api/v1/gateways/g1 {'url':'g1','draining':['x'],'loads':[{'queued':-1}]}
                GET /api/v1/gateways => /items
                """);
        keys(random);
        api.run(
                """
                DELETE /api/v1/services/chat => /metadata
                GET /api/v1/services/chat
                """);
    }

    private void keys(Consumer<String> random) {
        JsonNode key =
                api.call(
                        api.admin,
                        "POST /api/v1/keys {'models':['chat'],'rate':'90/m','maxOpen':4,'tokens':'5M/day','expires':'never'}");
        random.accept(key.get("secret").asText());
        random.accept(key.get("id").asText());
        api.run(
                """
                POST /api/v1/keys {'models':['other'],'rate':'1/week','tokens':'0'}
                POST /api/v1/gateways/g1/usage {'sequence':1,'rows':[{'service':'chat','queue':'default',
                  'owner':'root','model':'chat','user':'root','key':'ID','at':9000000000000,
                  'requests':2,'prompt':30,'completion':12,'estimated':1}]}
                GET /api/v1/usage/tokens?by=key,user,model,service,queue,day,month
                GET /api/v1/usage/tokens?by=hour
                HEAD /metrics/tokens
                GET /api/v1/keys => /items/0/usedTokens
                GET /api/v1/keys/ID
                PATCH /api/v1/keys/ID {'tokens':'9M/day','rate':'none'}
                DELETE /api/v1/keys/ID => /id
                """
                        .replace("ID", key.get("id").asText()));
    }
}
