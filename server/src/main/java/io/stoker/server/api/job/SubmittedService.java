package io.stoker.server.api.job;

import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.files.JobFiles;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.server.access.Identity;
import io.stoker.server.api.cost.RightSizing;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.Callers;
import io.stoker.server.http.Request;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Tree;
import java.util.TreeMap;

/// Reads a submitted service file so that an administrator's submission keeps the replicas' user.
/// Only who may submit as that user can also change what runs under that name.
record SubmittedService(Request request, Views views, long now) {
    ServiceSpec read(Tree body) {
        ServiceSpec written = read(body, Callers.submitter(request));
        Service known = views.service(written.name()).orElse(null);
        if (known == null
                || known.owner().equals(written.template().job().user())
                || !request.caller().role().includes(AccessRole.OPERATOR)) {
            return written;
        }
        ServiceSpec asOwner = read(body, known.owner());
        JobSpec job = asOwner.template().job();
        String bound = known.spec().template().job().labels().get(Identity.BOUND);
        if (bound != null && job.user().equals(known.owner())) {
            var labels = new TreeMap<>(job.labels());
            labels.put(Identity.BOUND, bound);
            asOwner = asOwner.withTemplate(asOwner.template().withJob(job.withLabels(labels)));
        }
        // An uploaded folder is stored for the user who sent it.
        boolean hasFiles =
                JobFiles.upload(job).isEmpty()
                        || known.revisions().stream()
                                .map(one -> one.template().job())
                                .anyMatch(old ->
                                        old.user().equals(job.user())
                                                && JobFiles.upload(old)
                                                        .equals(JobFiles.upload(job)));
        return request.caller().unlimited() && hasFiles
                        || asOwner.template().equals(known.spec().template())
                ? asOwner
                : written;
    }

    private ServiceSpec read(Tree body, String user) {
        return RightSizing.applied(views, Bodies.service(body, request, user, now, views));
    }
}
