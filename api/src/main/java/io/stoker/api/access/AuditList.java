package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import java.util.List;

@Doc("Entries of one controller's audit log, oldest first.")
public record AuditList(String apiVersion, String kind, List<Entry> items) {

    public record Entry(
            long number,
            @Timestamp String at,
            String who,
            String token,
            String what,
            @Doc("the HTTP status") int outcome,
            @Doc("the `Location` of the reply") String made,
            String hash) {}
}
