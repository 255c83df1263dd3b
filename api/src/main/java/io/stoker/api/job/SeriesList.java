package io.stoker.api.job;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The metrics that a job reported, over time.")
public record SeriesList(String apiVersion, String kind, long job, List<Series> items) {

    public record Series(String name, List<Point> points) {}

    public record Point(
            @Timestamp @Nullable String at, @Nullable Long step, @Nullable Double value) {}
}
