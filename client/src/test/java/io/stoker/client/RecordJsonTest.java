package io.stoker.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.api.ListMetadata;
import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.job.Job;
import io.stoker.api.node.NewFault;
import io.stoker.api.node.Node;
import io.stoker.spec.json.JsonReader;
import io.stoker.spec.json.JsonWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordJsonTest {
    @Test
    void ignoresUnknownFieldsAndFillsMissingOnes() {
        Job job =
                read(
                        "{'metadata':{'id':9007199254740993,'colour':[1]},'status':{'exitCode':0},'later':{}}",
                        Job.class);

        assertThat(job.metadata().id()).isEqualTo(9_007_199_254_740_993L);
        assertThat(job.metadata().labels()).isEmpty();
        assertThat(job.status().exitCode()).isZero();
        assertThat(job.status().cause()).isNull();
        assertThat(job.status().nodes()).isEmpty();
    }

    @Test
    void readsKeywordsNestedListsAndUntypedValues() {
        assertThat(read("{'continue':'t'}", ListMetadata.class).continue_()).isEqualTo("t");
        assertThat(read("{'islands':[[0,1],[2]]}", Node.Spec.class).islands())
                .containsExactly(List.of(0, 1), List.of(2));
        assertThat(read("{'fields':{'a':[true,'x'],'b':null}}", ClusterEvent.class).fields())
                .containsEntry("a", List.of(true, "x"))
                .containsEntry("b", null);
    }

    @Test
    void writesNoNullsAndNoExponents() {
        NewFault fault = new NewFault(null, "n1", 0, 86_400_000.0, null);

        assertThat(JsonWriter.line(RecordJson.write(fault)))
                .isEqualTo("{\"node\":\"n1\",\"gpu\":0,\"durationSeconds\":86400000}");
    }

    private static <T> T read(String json, Class<T> type) {
        return RecordJson.read(JsonReader.read(json.replace('\'', '"')), type);
    }
}
