package io.stoker.model.result;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.VersionName;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.queue.QueuePath;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The versions that a user has saved under one name. The record stays when all are deleted, so
/// that no number is used twice.
///
/// @param sharedWith users, and queues after `queue:`, in order
/// @param lastNumber of the newest version that it has ever had
/// @param versions the oldest first
@RecordBuilder
public record NamedResult(
        String owner, String name, List<String> sharedWith, int lastNumber, List<Version> versions)
        implements Resource {

    public static final String KIND = "result";
    public static final String QUEUE = "queue:";
    public static final int MAX_SHARES = 100;
    public static final int MAX_VERSIONS = 1_000;

    /// Of the whole cluster.
    public static final int MAX_ALL_VERSIONS = 20_000;

    public NamedResult {
        sharedWith = sharedWith.stream().distinct().sorted().toList();
        versions = List.copyOf(versions);
    }

    @Override
    public Subject subject() {
        return Subject.of(KIND, nameOf(0).id());
    }

    public VersionName nameOf(int number) {
        return new VersionName(owner, name, number);
    }

    /// {@return the versions that are not deleted}
    public List<Version> shown() {
        return versions.stream().filter(one -> one.state() != Version.State.DELETED).toList();
    }

    /// @param number 0 for the newest, leaving out those that could not be saved unless all are
    ///   such
    public Optional<Version> version(int number) {
        List<Version> newestFirst = shown().reversed();
        return newestFirst.stream()
                .filter(one ->
                        number == 0
                                ? !one.isFailed() || !one.seal().equals(Part.Seal.NONE)
                                : one.number() == number)
                .findFirst()
                .or(() -> newestFirst.stream().filter(_ -> number == 0).findFirst());
    }

    /// {@return the queues that it is shared with}
    public Stream<String> queues() {
        return sharedWith.stream()
                .filter(one -> one.startsWith(QUEUE))
                .map(one -> one.substring(QUEUE.length()));
    }

    public boolean names(String user) {
        return owner.equals(user) || !user.startsWith(QUEUE) && sharedWith.contains(user);
    }

    public boolean isOpenTo(JobSpec reader) {
        return names(reader.user())
                || queues().anyMatch(QueuePath.upward(reader.queue())::contains);
    }

    public NamedResult withSharedWith(List<String> value) {
        return NamedResultBuilder.builder(this).sharedWith(value).build();
    }

    public NamedResult withNext(long at, Provenance from) {
        var next =
                new Version(
                        lastNumber + 1,
                        at,
                        from,
                        Version.State.SAVING,
                        Part.Seal.NONE,
                        List.of(),
                        "");
        return NamedResultBuilder.builder(this)
                .lastNumber(next.number())
                .versions(Stream.concat(versions.stream(), Stream.of(next)).toList())
                .build();
    }

    /// {@return the record with versions changed} A deleted one goes with its last copy.
    ///
    /// @param number 0 for all
    public NamedResult with(int number, UnaryOperator<Version> change) {
        return NamedResultBuilder.builder(this)
                .versions(
                        versions.stream()
                                .map(one ->
                                        number == 0 || one.number() == number
                                                ? change.apply(one)
                                                : one)
                                .filter(one ->
                                        one.state() != Version.State.DELETED
                                                || !one.places().isEmpty())
                                .toList())
                .build();
    }
}
