package io.stoker.cli.verb.cluster;

import io.stoker.api.node.Node;
import io.stoker.cli.core.Ink;
import io.stoker.cli.output.DeclaredFields;
import org.junit.jupiter.api.Test;

class NodeListsTest {
    @Test
    void eachColumnReadsOnlyItsDeclaredFields() {
        new DeclaredFields("UP", "LOST", "real", "H100", "")
                .check(NodeLists.nodeColumns(new Ink(false)), Node.class);
    }
}
