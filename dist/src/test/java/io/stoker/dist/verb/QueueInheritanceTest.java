package io.stoker.dist.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSettings;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.setting.SettingRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A queue shows what it inherits and from where, and can turn each of it off.
class QueueInheritanceTest {
    private static MemoryController cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = new MemoryController(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void aQueueTurnsOffOneSettingForItselfAndThoseBelow(InheritedSetting setting) {
        SettingRow row = QueueSettings.TABLE.row(setting.key());
        String top = setting.word();
        cluster.run(
                "queue create %s %s %s".formatted(top, row.option(), SettingRowsTest.sample(row)));
        cluster.run("queue create " + top + "/a");
        assertThat(cluster.run("queue create " + top + "/a/b"))
                .contains("inherits from %s: %<s ".formatted(top));

        assertThat(cluster.run("queue set %s/a --no-inherit %<s".formatted(top)))
                .contains("does not inherit " + top)
                .doesNotContain("inherits from");

        assertThat(cluster.run("queue show " + top + "/a/b")).doesNotContain("inherit");
        assertThat(QueueAdmission.of(top + "/a/b", queues()::get)).isEqualTo(QueueAdmission.OPEN);
        assertThat(setting.source(top + "/a/b", queues()::get)).isEmpty();
        assertThat(cluster.run("queue set " + top + "/a --no-inherit none"))
                .contains("inherits from");
    }

    @Test
    void noneLeavesTheRuleFromAboveAndNamesTheCommandThatTurnsItOff() {
        cluster.run("queue create lab --idle-gpus 10s --idle-action cancel --tier 2 --max-time 2d");

        Shell.Ran ran =
                cluster.shell.run(
                        "queue create lab/notebooks --idle-gpus none --idle-action warn --no-inherit tier"
                                .split(" "));

        assertThat(ran.out())
                .contains("inherits from lab: max-time 48h, idle-gpus 10s, idle-action cancel");
        assertThat(ran.err())
                .isEqualTo(
                        "warning: idle-gpus 10s, idle-action cancel still applies from a queue above; `stoker queue set lab/notebooks --no-inherit tier,idle-gpus` turns that off\n");
        assertThat(cluster.run(ran.err().split("`")[1].substring("stoker ".length())))
                .contains("inherits from lab: max-time 48h\n");
        assertThat(cluster.run("queue set lab/notebooks --no-inherit max-time --default-time 5d"))
                .contains("time 120h");
    }

    @Test
    void anUnknownNameIsRefusedWithTheKnownOnes() {
        Shell.Ran ran =
                cluster.shell.run("queue", "create", "x", "--no-inherit", "max-time,weight");

        assertThat(ran.code()).isNotZero();
        assertThat(ran.err()).contains("--no-inherit", "found weight", "idle-gpus");
    }

    private static Map<String, QueueSpec> queues() {
        return cluster.controller.image().join().queues().stream()
                .collect(Collectors.toMap(QueueSpec::name, queue -> queue));
    }
}
