package io.stoker.api.cluster;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import java.util.Map;

@Doc("What a joining controller needs to start.")
@SchemaName("Admission")
public record ControllerAdmission(
        String apiVersion,
        String kind,
        String cluster,
        @Doc("its Raft identity") String seat,
        Map<String, Member> members) {

    public record Member(String name, String http, String raft, String agents) {}
}
