package io.stoker.server.api.job;

import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.image.JobImage;
import io.stoker.server.http.Bodies;
import io.stoker.server.http.OldDependencies;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.port.Controller;
import io.stoker.server.view.Views;
import io.stoker.spec.document.Fields;
import io.stoker.spec.jobfile.JobFile;
import java.util.function.Function;

/// Reads a change that is asked for one job or for many. Each method returns what makes a job's
/// command, whose time is ignored.
final class JobEdits {
    /// Each job stores the selector, and is checked against all nodes.
    private static final long MAX_SELECTOR_CHARS_OF_SET = 4 << 20;

    private JobEdits() {}

    static Function<JobImage, Command> nodeSelector(Fields fields, String by, int jobs) {
        String selector = JobFile.nodeSelector(fields);
        String role = fields.remark("role").orElse("");
        if ((long) selector.length() * jobs > MAX_SELECTOR_CHARS_OF_SET) {
            fields.wrong(
                    "jobs",
                    "expected at most %d jobs for a selector of %d characters, found %d; send more in several requests"
                            .formatted(
                                    MAX_SELECTOR_CHARS_OF_SET / selector.length(),
                                    selector.length(),
                                    jobs));
        }
        return job -> {
            if (JobFeature.standsForPods(job.spec())) {
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.WRONG_STATE,
                                "job %d stands for Kubernetes pods; set their nodeSelector instead"
                                        .formatted(job.id())));
            }
            return new Command.SetNodeSelector(0, job.id(), role, selector, by);
        };
    }

    static Function<JobImage, Command> scale(Fields fields, String by) {
        if (!fields.has("workers")) {
            fields.missing(
                    "workers", "expected the number of workers; 0 lets the scheduler choose");
        }
        int workers = (int) fields.whole("workers", 0, JobSpec.MAX_WORKERS).orElse(0);
        return job -> new Command.ScaleJob(0, job.id(), workers, by);
    }

    static Function<JobImage, Command> dependencies(
            Fields fields, String by, Controller controller) {
        if (!fields.has("dependencies")) {
            fields.missing(
                    "dependencies", "expected a text such as afterok:12, \"\" for none, or a map");
        }
        Views views = controller.views();
        DependencyRules rules =
                OldDependencies.resolve(
                        JobFile.dependencies(fields, Bodies.jobNamed(views)),
                        views,
                        controller.now());
        return job -> new Command.SetDependencies(0, job.id(), rules, by);
    }
}
