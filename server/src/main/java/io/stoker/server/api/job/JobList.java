package io.stoker.server.api.job;

import io.stoker.model.JobImage;
import io.stoker.server.http.Listing;
import io.stoker.server.http.Problem;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Cuts pages out of the jobs. Only the jobs of the page are turned into JSON.
public final class JobList {

    private final Views views;
    private final long now;

    public JobList(Views views, long now) {
        this.views = views;
        this.now = now;
    }

    /// {@return the page that the query asks for, of the jobs that `also` lets through}
    public Reply page(Request.Query query, Predicate<JobImage> also) {
        Listing listing = Listing.of(query);
        JobFilter filter = JobFilter.of(query);
        Predicate<JobImage> wanted = job -> filter.wants(job) && also.test(job);
        String sort = query.value("sort").orElse("-metadata.id");
        return switch (sort) {
            case "-metadata.id" -> byId(listing, wanted, true);
            case "metadata.id" -> byId(listing, wanted, false);
            default -> sorted(listing, wanted, sort);
        };
    }

    private Reply byId(Listing listing, Predicate<JobImage> wanted, boolean descending) {
        long after = listing.afterId(descending ? Long.MAX_VALUE : 0);
        List<JobImage> found =
                views.jobsAfter(after, descending)
                        .filter(wanted)
                        .limit(listing.limit() + 1L)
                        .toList();
        List<JobImage> page = found.subList(0, Math.min(found.size(), listing.limit()));
        Listing.Counts counts = listing.counts().orElseGet(() -> count(wanted, after, descending));
        // Jobs come and go after they were counted, so only `found` tells whether the list ends.
        long remaining = found.size() > page.size() ? Math.max(1, counts.after() - page.size()) : 0;
        var passed = new Listing.Counts(counts.before() + page.size(), remaining);
        Optional<String> next =
                remaining == 0
                        ? Optional.empty()
                        : Optional.of(Listing.idToken(page.getLast().id(), passed));
        return listing.envelope(
                "JobList",
                views.index(),
                page,
                shape(listing),
                new Listing.Rest(next, remaining, passed.total()));
    }

    private Listing.Counts count(Predicate<JobImage> wanted, long id, boolean descending) {
        long total = 0;
        long after = 0;
        for (JobImage job : views.jobs()) {
            if (wanted.test(job)) {
                total++;
                if (descending ? job.id() < id : job.id() > id) {
                    after++;
                }
            }
        }
        return new Listing.Counts(total - after, after);
    }

    private Reply sorted(Listing listing, Predicate<JobImage> wanted, String sort) {
        boolean down = sort.startsWith("-");
        Map<String, Comparator<JobImage>> orders = orders(now);
        Comparator<JobImage> order = orders.get(down ? sort.substring(1) : sort);
        if (order == null) {
            throw Problem.parameter(
                    "sort",
                    "expected metadata.id or one of %s, with - before it for descending, found %s"
                            .formatted(String.join(", ", orders.keySet()), sort));
        }
        List<JobImage> all = new ArrayList<>();
        for (JobImage job : views.jobs()) {
            if (wanted.test(job)) {
                all.add(job);
            }
        }
        all.sort(down ? order.reversed() : order);
        return listing.page("JobList", views.index(), all, shape(listing));
    }

    private Function<JobImage, Record> shape(Listing listing) {
        JobShape shape = new JobShape(views, now);
        boolean whole =
                listing.projection()
                        .map(fields ->
                                fields.names("status", "workers")
                                        || fields.names("status", "attempts"))
                        .orElse(false);
        return whole ? shape::full : shape::brief;
    }

    private static Map<String, Comparator<JobImage>> orders(long now) {
        Map<String, Comparator<JobImage>> orders = new LinkedHashMap<>();
        orders.put("metadata.name", Comparator.comparing(job -> job.spec().name()));
        orders.put("spec.priority", Comparator.comparingInt(job -> job.spec().priority()));
        orders.put("spec.queue", Comparator.comparing(job -> job.spec().queue()));
        orders.put("spec.user", Comparator.comparing(job -> job.spec().user()));
        orders.put("status.state", Comparator.comparing(JobImage::state));
        orders.put(
                "status.waitSeconds",
                Comparator.comparingLong(job -> JobShape.waitMillis(job, now)));
        orders.put(
                "status.runSeconds", Comparator.comparingLong(job -> JobShape.runMillis(job, now)));
        orders.put("status.submittedAt", Comparator.comparingLong(JobImage::submittedAt));
        orders.put("status.finishedAt", Comparator.comparingLong(JobImage::finishedAt));
        return orders;
    }
}
