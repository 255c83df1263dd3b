package io.stoker.spec.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.stoker.spec.slurm.TopologyConf.Location;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopologyConfTest {
    private static SortedMap<String, Location> read(String lines) {
        return TopologyConf.read(lines.replace(";", "\n"));
    }

    @Test
    void tiersAreRacksBlocksAndRows() {
        assertThat(
                        read(
                                "# sw.3=hall;SwitchName=sw.3 Switches=sw.2.[1-2],far;SwitchName=sw.2.1 Switches=a;SwitchName=sw.2.2 Switches=b;SwitchName=a Nodes=n[08-10],x;SwitchName=b Nodes=y;SwitchName=far Nodes=z"))
                .hasSize(6)
                .containsEntry("n09", new Location("a", "sw.2.1", "sw.3"))
                .containsEntry("y", new Location("b", "sw.2.2", "sw.3"))
                .containsEntry("z", new Location("far", "far", "sw.3"));
    }

    @Test
    void spinesThatShareLeavesAreOneBlock() {
        assertThat(
                        read("SwitchName=a Nodes=x;SwitchName=b Nodes=y;SwitchName=c Nodes=z;SwitchName=s1 Switches=a,b;SwitchName=s2 Switches=b,c")
                                .values())
                .extracting(Location::block)
                .containsOnly("s1");
    }

    @Test
    void blockSizesMakeRows() {
        assertThat(
                        read("BlockName=b1 Nodes=n1;BlockName=empty;BlockName=b3 Nodes=n3;BlockSizes=1,2")
                                .values())
                .containsExactly(new Location("", "b1", "row1"), new Location("", "b3", "row2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFSwitchName=a Nodes=n[1-2]\r\n",
                "switchname = a\tNODES=\"n1,n2\" LinkSpeed=9 # leaf",
                "SwitchName=a \\\r\n Nodes=n1,\\\n  n2",
                "\r\rNodes=n[1,2]\u00a0SwitchName=a\\"
            })
    void spellings(String text) {
        assertThat(read(text)).hasSize(2).containsEntry("n2", new Location("a", "", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    BlockName=a Nodes=n[1-2];BlockName=b Nodes=n2 | line 2: node n2 is listed twice
                    BlockName=a Nodes=n;;BlockName=a Nodes=m        | line 3: a is also defined in line 1
                    SwitchName=a Switches=b;SwitchName=c Nodes=n    | line 1: switch b is unknown
                    SwitchName=a Switches=b;SwitchName=b Switches=a | line 2: switches form a cycle: a > b > a
                    SwitchName=a Node=n                            | line 1: expected Nodes, Switches or LinkSpeed, found Node
                    SwitchName=a                                   | line 1: switch a: expected either
                    SwitchName=a/b Nodes=n                         | line 1: expected a name
                    SwitchName=a Nodes=n[1-                        | line 1: nodes: expected names
                    SwitchName=a Nodes=n[1-999999999]              | line 1: nodes: expected at most
                    RingName=r Nodes=n                             | line 1: expected SwitchName, BlockName or BlockSizes, found RingName
                    Include other.conf                             | line 1: expected Key=value
                    BlockSizes=0                                   | line 1: BlockSizes
                    """)
    void errorsNameTheLine(String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(text))
                .withMessageStartingWith(message);
    }

    @Test
    void aLongChainIsRefused() {
        String chain =
                IntStream.range(0, 20_000)
                        .mapToObj(i -> "SwitchName=s" + i + " Switches=s" + (i + 1))
                        .collect(Collectors.joining(";"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(chain))
                .withMessageContaining("16 tiers");
    }
}
