package io.stoker.server.http;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.command.Rejection;
import io.stoker.model.image.NodeImage;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.setting.SettingRow;
import io.stoker.server.view.Views;
import io.stoker.spec.document.FieldMessage;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Mark;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import io.stoker.spec.jobfile.JobFile;
import io.stoker.spec.jobfile.ServiceFile;
import io.stoker.spec.text.TextInput;
import io.stoker.spec.workflow.WorkflowFile;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Reads request bodies.
public final class Bodies {

    private Bodies() {}

    /// {@return the job that the body describes}
    ///
    /// @param views where jobs are looked up by task_id
    public static JobSpec job(Request request, long now, Views views) {
        JobFile.Accepted file = file(request, now, views);
        if (file.schedule().isPresent()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNSUPPORTED_FIELD,
                            "schedule: not known on this path; submit it to /api/v1/jobs"));
        }
        return file.spec();
    }

    /// {@return what the body describes: a job, or a schedule of it}
    public static JobFile.Accepted file(Request request, long now, Views views) {
        return file(tree(request), request, now, views);
    }

    /// {@return the same of a body that was read already}
    public static JobFile.Accepted file(Tree body, Request request, long now, Views views) {
        JobFile.Result result = JobFile.parse(body, defaults(request, now, views));
        return switch (result) {
            case JobFile.Accepted accepted -> accepted;
            case JobFile.Refused refused ->
                    throw new ProblemException(Problem.ofFields(refused.problems()));
        };
    }

    /// {@return the same for the submitter of a request}
    public static JobFile.Defaults defaults(Request request, long now, Views views) {
        return defaults(Callers.submitter(request), now, views).withZone(() -> zone(request));
    }

    /// {@return the zone that the client names as its own}
    public static Optional<ZoneId> zone(Request request) {
        Optional<String> name = request.header("stoker-time-zone");
        try {
            return name.map(id -> ZoneId.of(id, ZoneId.SHORT_IDS));
        } catch (DateTimeException unknown) {
            throw Problem.parameter(
                    SubmitterClock.HEADER,
                    "expected a zone such as Europe/Berlin or +01:00, found %.100s"
                            .formatted(name.orElseThrow()));
        }
    }

    /// {@return what the reader of a job file needs to know of the cluster}
    public static JobFile.Defaults defaults(String user, long now, Views views) {
        return new JobFile.Defaults(
                now,
                user,
                jobNamed(views),
                () -> gpuTypes(views),
                () -> gpus(views),
                views::defaultQueue,
                views::admission,
                () -> nodes(views),
                Optional::empty);
    }

    /// {@return the GPUs of the cluster's nodes, and of those that its pools can start}
    public static Stream<GpuSpec> gpus(Views views) {
        return nodes(views).flatMap(node -> node.gpus().stream());
    }

    private static Stream<NodeSpec> nodes(Views views) {
        return Stream.concat(
                views.nodes().stream().map(NodeImage::spec),
                views.pools().stream().flatMap(pool -> pool.status().learned().stream()));
    }

    /// {@return the types of the cluster's GPUs}
    public static Collection<String> gpuTypes(Views views) {
        Set<String> types = new TreeSet<>();
        views.nodes().forEach(node -> node.spec().gpus().forEach(gpu -> types.add(gpu.type())));
        for (Pool pool : views.pools()) {
            pool.status()
                    .learned()
                    .ifPresent(node -> node.gpus().forEach(gpu -> types.add(gpu.type())));
            pool.spec()
                    .shape()
                    .map(PoolSpec.Shape::gpuType)
                    .filter(type -> !type.isEmpty())
                    .ifPresent(types::add);
        }
        return types;
    }

    /// {@return the body, which is JSON or YAML}
    public static Tree tree(Request request) {
        return tree(request, true);
    }

    /// {@return the workflow that the body describes}
    public static WorkflowFile.Accepted workflow(
            Tree body, Request request, long now, Views views) {
        WorkflowFile.Result result = WorkflowFile.parse(body, defaults(request, now, views));
        return switch (result) {
            case WorkflowFile.Accepted accepted -> accepted;
            case WorkflowFile.Refused refused ->
                    throw new ProblemException(Problem.ofFields(refused.problems()));
        };
    }

    /// {@return the service that the body describes}
    public static ServiceSpec service(
            Tree body, Request request, String user, long now, Views views) {
        List<FileProblem> problems = new ArrayList<>();
        ServiceSpec spec =
                ServiceFile.parse(
                        body, defaults(user, now, views).withZone(() -> zone(request)), problems);
        if (!problems.isEmpty()) {
            throw new ProblemException(Problem.ofFields(problems));
        }
        return spec;
    }

    /// {@return the way from a task_id to the job's number}
    public static Function<String, OptionalLong> jobNamed(Views views) {
        return views::jobNamed;
    }

    /// {@return what `reader` makes of the body's fields; an absent body counts as `{}`}
    public static <T> T fields(Request request, Function<Fields, T> reader) {
        List<FileProblem> problems = new ArrayList<>();
        Fields fields = Fields.ofFile(object(request), problems);
        T value = reader.apply(fields);
        fields.finish();
        if (!problems.isEmpty()) {
            throw new ProblemException(Problem.ofFields(problems));
        }
        return value;
    }

    /// {@return the brain's refusal of a setting, at its place in the body}
    static ProblemException invalid(
            Request request, UnaryOperator<String> field, Rejection.InvalidSetting invalid) {
        FieldMessage wrong = FieldMessage.of(invalid.message());
        String key = field.apply(wrong.field());
        List<FileProblem> problems = new ArrayList<>();
        Fields top = Fields.ofFile(object(request), problems);
        Fields fields = top.map(SettingRow.groupOf(key)).orElse(top);
        if (invalid.missing()) {
            fields.missing(SettingRow.nameOf(key), wrong.text());
        } else {
            fields.wrong(SettingRow.nameOf(key), wrong.text());
        }
        return new ProblemException(Problem.ofFields(problems));
    }

    private static Tree object(Request request) {
        return request.body().length == 0
                ? new Tree.Entries(List.of(), new Mark(1, 1))
                : tree(request, false);
    }

    private static Tree tree(Request request, boolean yamlToo) {
        try {
            return Trees.read(text(request), format(request, yamlToo));
        } catch (MalformedException malformed) {
            throw new ProblemException(Problem.ofFields(List.of(malformed.problem())));
        }
    }

    private static Format format(Request request, boolean yamlToo) {
        String type = request.contentType();
        return switch (type) {
            // curl -d without a header says "form": what it sends is JSON all the same, or refused
            // as such.
            case "",
                    "application/json",
                    "application/merge-patch+json",
                    "application/x-www-form-urlencoded",
                    "text/plain" ->
                    Format.JSON;
            case "application/yaml", "application/x-yaml", "text/yaml", "text/x-yaml" -> {
                if (yamlToo) {
                    yield Format.YAML;
                }
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.UNSUPPORTED_MEDIA_TYPE,
                                "Content-Type: expected application/json here, found " + type));
            }
            default ->
                    throw new ProblemException(
                            Problem.of(
                                    ProblemCode.UNSUPPORTED_MEDIA_TYPE,
                                    "Content-Type: expected application/json%s, found %s"
                                            .formatted(
                                                    yamlToo ? " or application/yaml" : "", type)));
        };
    }

    private static String text(Request request) {
        try {
            return TextInput.decode(request.body());
        } catch (TextInput.NotTextException other) {
            throw new ProblemException(
                    Problem.of(ProblemCode.MALFORMED_JSON, "the body, " + other.getMessage()));
        }
    }
}
