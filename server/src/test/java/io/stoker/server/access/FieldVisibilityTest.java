package io.stoker.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.Role;
import io.stoker.model.Workload;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.array.Places;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.cost.Cost;
import io.stoker.model.event.Event;
import io.stoker.model.image.JobImage;
import io.stoker.model.schedule.CronRule;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.search.SearchProgress;
import io.stoker.model.search.TrialReport;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus;
import io.stoker.model.workflow.Workflow;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.http.TestCluster;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.Views;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Every field that an event or a view can carry is declared in `field-visibility.txt`, and those
/// declared private are removed for other users.
class FieldVisibilityTest {
    private static final Path FILE = Path.of("src/test/resources/field-visibility.txt");
    private static final String ADMINISTRATORS = "(administrators)";

    /// A number, so that a private metric can hold it too.
    private static final String MARKER = "7.654321";

    private static final JobSpec JOB = JobSpec.named("job");

    /// Valid values for the public fields of records that check theirs.
    private static final List<Record> VALID =
            List.of(
                    new Workflow("w", List.of(new Workflow.Step(JobSpec.named("a"), List.of()))),
                    JOB.withRoles(List.of(new Role("all", 1, JOB.worker()))),
                    CheckpointReport.saved(1, "", 1, 1),
                    ServiceSpec.of(JOB),
                    ServiceSpec.of(JOB).template(),
                    ServiceStatus.NEW,
                    new ArrayImage(
                            Places.NONE,
                            Places.NONE,
                            Places.NONE,
                            Collections.nCopies(JobState.values().length, 0),
                            0,
                            0,
                            0,
                            GpuTime.ZERO,
                            SearchProgress.NONE),
                    new ScheduleSpec(
                            "one", CronRule.utc("@daily"), ScheduleSpec.Overlap.QUEUE, false, JOB));

    /// By record: its fields, with `-` before each private one.
    private static final Map<String, List<String>> DECLARED = new TreeMap<>();

    @BeforeAll
    static void read() throws IOException {
        for (String line : Files.readAllLines(FILE)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                List<String> words = List.of(line.split(":? +|:$"));
                DECLARED.put(words.getFirst(), words.subList(1, words.size()));
            }
        }
    }

    @Test
    void everyFieldThatUsersCanReachIsDeclared() {
        var found = new TreeSet<String>();
        for (Class<?> type : reachableRecords()) {
            for (RecordComponent field : fields(type)) {
                found.add(name(type) + ": " + field.getName());
            }
        }
        var declared = new TreeSet<String>();
        DECLARED.forEach((type, fields) ->
                fields.stream()
                        .filter(field -> !field.equals(ADMINISTRATORS))
                        .forEach(field -> declared.add(type + ": " + field.replace("-", ""))));

        assertThat(found.stream().filter(field -> !declared.contains(field)))
                .as("decide who sees these fields, and add them to server/%s", FILE)
                .isEmpty();
        assertThat(declared.stream().filter(field -> !found.contains(field)))
                .as("these fields are gone; remove them from server/%s", FILE)
                .isEmpty();
    }

    @Test
    void otherUsersSeeNoFieldThatIsDeclaredPrivate() throws ReflectiveOperationException {
        try (TestCluster cluster = new TestCluster()) {
            Views views = cluster.controller().views();
            PublicReasons reasons = new PublicReasons(views);
            PrivateFields fields = new PrivateFields(reasons);
            PrivateEvents events = new PrivateEvents(views, reasons);
            JobImage job = (JobImage) marked(JobImage.class);
            var shown = new ArrayList<Object>();
            shown.add(fields.hidden(job));
            shown.add(
                    fields.hidden(
                            job, (HistoryReader.Attempt) marked(HistoryReader.Attempt.class)));
            shown.add(PrivateFields.hidden((Service) marked(Service.class)));
            shown.add(PrivateFields.hidden(((ScheduleImage) marked(ScheduleImage.class)).spec()));
            shown.add(PrivateFields.hidden((JobProgress) marked(JobProgress.class)));
            for (Class<?> type : reachableRecords()) {
                if (Event.class.isAssignableFrom(type) && holdsPrivate(type)) {
                    Event event = (Event) marked(type);
                    assertThat(event.toString()).contains(MARKER);
                    shown.add(events.hidden(event));
                }
            }

            assertThat(job.toString()).contains(MARKER);
            assertThat(shown)
                    .hasSizeGreaterThan(15)
                    .noneMatch(one -> one.toString().contains(MARKER));
        }
    }

    @Test
    void anEventWithoutPrivateFieldsIsShownWhole() throws ReflectiveOperationException {
        try (TestCluster cluster = new TestCluster()) {
            Views views = cluster.controller().views();
            PrivateEvents events = new PrivateEvents(views, new PublicReasons(views));
            for (Class<?> type : reachableRecords()) {
                if (Event.class.isAssignableFrom(type) && !holdsPrivate(type)) {
                    Event event = (Event) marked(type);
                    assertThat(events.hidden(event)).isEqualTo(event);
                }
            }
        }
    }

    private static Set<Class<?>> reachableRecords() {
        var seen = new HashSet<Class<?>>();
        visit(Event.class, seen);
        visit(WorkflowRun.class, seen);
        Stream.of(Views.class, HistoryReader.class)
                .flatMap(type -> Arrays.stream(type.getMethods()))
                .map(Method::getGenericReturnType)
                .forEach(type -> visit(type, seen));
        seen.removeIf(type -> !type.isRecord());
        return seen;
    }

    private static void visit(Type type, Set<Class<?>> seen) {
        if (type instanceof ParameterizedType generic) {
            visit(generic.getRawType(), seen);
            Arrays.stream(generic.getActualTypeArguments()).forEach(inner -> visit(inner, seen));
        } else if (type instanceof Class<?> own
                && own.getName().startsWith("io.stoker.")
                && seen.add(own)) {
            if (own.isSealed()) {
                Arrays.stream(own.getPermittedSubclasses()).forEach(inner -> visit(inner, seen));
            }
            fields(own).forEach(field -> visit(field.getGenericType(), seen));
        }
    }

    private static List<RecordComponent> fields(Class<?> type) {
        return type.isRecord() && !declared(type).contains(ADMINISTRATORS)
                ? List.of(type.getRecordComponents())
                : List.of();
    }

    private static String name(Class<?> type) {
        return type.getName().replace("io.stoker.", "").replace('$', '.');
    }

    private static List<String> declared(Class<?> type) {
        return DECLARED.getOrDefault(name(type), List.of());
    }

    private static boolean isPrivate(RecordComponent field) {
        return declared(field.getDeclaringRecord()).contains("-" + field.getName());
    }

    private static boolean holdsPrivate(Type type) {
        var seen = new HashSet<Class<?>>();
        visit(type, seen);
        return seen.stream()
                .flatMap(one -> fields(one).stream())
                .anyMatch(FieldVisibilityTest::isPrivate);
    }

    /// {@return a record with the marker in every private field, at any depth}
    private static Object marked(Class<?> type) throws ReflectiveOperationException {
        Optional<Record> valid = VALID.stream().filter(type::isInstance).findFirst();
        var values = new ArrayList<Object>();
        for (RecordComponent field : type.getRecordComponents()) {
            if (isPrivate(field) || holdsPrivate(field.getGenericType())) {
                values.add(markedValue(field.getGenericType()));
            } else if (valid.isPresent()) {
                values.add(field.getAccessor().invoke(valid.get()));
            } else {
                values.add(plain(field.getType()));
            }
        }
        Class<?>[] types =
                Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new);
        return type.getDeclaredConstructor(types).newInstance(values.toArray());
    }

    private static Object markedValue(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            Type[] inner = generic.getActualTypeArguments();
            Object first = markedValue(inner[0]);
            if (generic.getRawType() == SortedMap.class) {
                return new TreeMap<>(Map.of(first, markedValue(inner[1])));
            }
            return generic.getRawType() == Optional.class ? Optional.of(first) : List.of(first);
        }
        Class<?> own = (Class<?>) type;
        if (own == TrialReport.class) {
            return TrialReport.ofLast(Double.parseDouble(MARKER));
        }
        if (own == Workload.class) {
            return new Workload.Exec(List.of(MARKER));
        }
        return own == String.class ? MARKER : own.isRecord() ? marked(own) : plain(own);
    }

    private static Object plain(Class<?> type) {
        Map<Class<?>, Object> values =
                Map.ofEntries(
                        Map.entry(int.class, 1),
                        Map.entry(Integer.class, 1),
                        Map.entry(long.class, 1L),
                        Map.entry(double.class, 1.0),
                        Map.entry(Double.class, 1.0),
                        Map.entry(boolean.class, false),
                        Map.entry(String.class, ""),
                        Map.entry(Cause.class, Cause.USER_ERROR),
                        Map.entry(Cost.class, Cost.ZERO),
                        Map.entry(List.class, List.of()),
                        Map.entry(SortedMap.class, new TreeMap<>()),
                        Map.entry(Optional.class, Optional.empty()));
        return type.isEnum() && type != Cause.class ? type.getEnumConstants()[0] : values.get(type);
    }
}
