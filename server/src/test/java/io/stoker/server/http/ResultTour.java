package io.stoker.server.http;

import io.stoker.model.VersionName;
import io.stoker.model.command.NamedResultCommand;
import io.stoker.model.result.Part;
import io.stoker.model.result.Place;
import io.stoker.model.result.Provenance;
import java.util.List;

/// The part of [ApiTour] about named results.
record ResultTour(RecordedCluster api) {
    void run() {
        var name = new VersionName("root", "model", 0);
        var from =
                new Provenance(
                        1, "train", "default", 0, 1, 40, "", "c0ffee", false, List.of(), List.of());
        api.apply(at -> new NamedResultCommand.SaveResult(at, name, from));
        api.apply(at ->
                new NamedResultCommand.AddCopy(
                        at, name.withNumber(1), new Part.Seal("5ea1", 2, 3), Place.STORE));
        api.apply(at -> new NamedResultCommand.SaveResult(at, name, from));
        api.run(
                """
                GET /api/v1/results
                GET /api/v1/results/model?version=1
                GET /api/v1/results/model?version=0
                GET /api/v1/results/model?owner=ada
                GET /api/v1/results/model/files
                GET /api/v1/results/model/download
                POST /api/v1/results/model/versions {'job':1}
                POST /api/v1/results/model/versions {}
                POST /api/v1/results/-/versions {'job':1}
                POST /api/v1/results/model/share {'with':['ada','queue:default']} => /sharedWith
                POST /api/v1/results/model/share {'with':['queue:nosuch']}
                POST /api/v1/results/model/share {'with':[]}
                POST /api/v1/results/model/unshare {'with':['ada']} => /sharedWith
                POST /api/v1/jobs {'run':'true','held':true,'inputs':{'model':'model:1'},'result':'tuned'} => /spec/namedInputs /spec/result
                POST /api/v1/jobs {'run':'true','inputs':{'dir':'model'}}
                POST /api/v1/jobs {'run':'true','inputs':['model']}
                POST /api/v1/jobs {'run':'true','inputs':{'model':'model:x'}}
                POST /api/v1/jobs {'run':'true','result':'a/b'}
                POST /api/v1/jobs {'run':'true','result':'model','array':'0-3'}
                DELETE /api/v1/results/model
                DELETE /api/v1/results/model?version=2
                """);
    }
}
