package io.stoker.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.spec.sbatch.PassedOn;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OwnNameTest {
    private final OwnName first = new OwnName("n1", "10.0.0.1", "eth1");

    @Test
    void movesTheNameAndItsAliasesOffLoopback() {
        List<String> hosts =
                List.of(
                        "127.0.0.1 localhost n1 localhost.localdomain",
                        "127.0.1.1\tn1.lab.example N1 # installer",
                        "",
                        "# 127.0.0.1 n1",
                        "127.0.0.2 n10",
                        "::1 ip6-localhost n1");

        assertThat(first.correct(hosts))
                .containsExactly(
                        "10.0.0.1 n1 n1.lab.example N1",
                        "127.0.0.1 localhost localhost.localdomain",
                        "",
                        "# 127.0.0.1 n1",
                        "127.0.0.2 n10",
                        "::1 ip6-localhost");
    }

    @Test
    void leavesANodeAloneThatHasOnlyLoopback() {
        assertThat(OwnName.toCorrect("localhost", "127.0.0.1")).isEmpty();
    }

    @Test
    void defaultsStayOnTheirNodeAndOwnSettingsTravel() {
        var script = new TreeMap<>(Map.of("TP_SOCKET_IFNAME", "ib0"));
        first.addDefaults(script);
        var second = new TreeMap<String, String>();
        new OwnName("n2", "10.0.0.2", "eth2").addDefaults(second);

        assertThat(PassedOn.of("ALL", script).variables()).containsOnlyKeys("TP_SOCKET_IFNAME");

        var onSoundNode = new TreeMap<>(script);
        OwnName.replaceDefaults(onSoundNode, Map.of());
        assertThat(onSoundNode).containsOnlyKeys("TP_SOCKET_IFNAME");

        OwnName.replaceDefaults(script, second);
        assertThat(script)
                .containsEntry("GLOO_SOCKET_IFNAME", "eth2")
                .containsEntry("PET_LOCAL_ADDR", "10.0.0.2")
                .containsEntry("TP_SOCKET_IFNAME", "ib0");
    }
}
