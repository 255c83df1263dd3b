package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("Blocks, racks and nodes.")
public record Topology(String apiVersion, String kind, List<Block> blocks) {

    public record Block(String name, List<Rack> racks) {}

    public record Rack(String name, List<Member> nodes) {}

    public record Member(
            int id,
            String name,
            String row,
            String display,
            String realm,
            int gpus,
            long allocated) {}
}
