package io.stoker.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;

class ClusterStateTest {

    /// A table that is not listed would be missing from snapshots and backups.
    @Test
    void listsEveryResourceTable() throws IllegalAccessException {
        var state = new ClusterState();
        int tables = 0;
        for (Field field : ClusterState.class.getDeclaredFields()) {
            field.setAccessible(true);
            if (field.get(state) instanceof ResourceTable<?, ?> table) {
                assertThat(state.tables).as(field.getName()).contains(table);
                tables++;
            }
        }
        assertThat(tables).isPositive();
    }
}
