package io.stoker.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {

    @Test
    void givesNoPortTwice() {
        int[] ports = IntStream.range(0, 300).parallel().map(_ -> FreePorts.next()).toArray();

        assertThat(ports).doesNotHaveDuplicates();
    }

    @Test
    void avoidsTheEphemeralRangeAndThePortsOfGangs() {
        assertThat(FreePorts.candidates("32768\t60999\n")).startsWith(10_000).endsWith(19_999);
        assertThat(FreePorts.candidates("10003 65000")).containsExactly(10_000, 10_001, 10_002);
        assertThat(FreePorts.candidates("1024 65535")).hasSize(10_000);
    }

    @Test
    void skipsAPortThatAnotherProgramListensOn() throws Exception {
        // The other process's reservation ends with it, so that only the listener is left.
        int port = Integer.parseInt(inAnotherProcess());
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> FreePorts.reserveOneOf(port))
                    .isInstanceOf(BindException.class)
                    .hasMessageContaining("no free port from " + port);
        }
    }

    @Test
    void anotherProcessCannotGetAPortThatNobodyListensOnYet() throws Exception {
        int port = FreePorts.next();
        System.gc();

        assertThat(inAnotherProcess(Integer.toString(port))).contains("no free port from " + port);
    }

    @Test
    void aProbedPortCanBeBoundWhileAnotherThreadStartsProcesses() throws Exception {
        var starts =
                new FutureTask<Void>(() -> {
                    for (int i = 0; i < 300; i++) {
                        new ProcessBuilder("true").start().waitFor();
                    }
                    return null;
                });
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        Thread.ofPlatform().start(starts);
        // The second probe fails wherever a server would.
        do {
            assertThat(FreePorts.probe(address)).isEqualTo(address.getPort());
        } while (!starts.isDone());
        starts.get();
    }

    private static String inAnotherProcess(String... port) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Allocation.class.getName());
        builder.command().addAll(List.of(port));
        Process process = builder.start();
        String output = process.inputReader().readLine();
        process.waitFor();
        return output;
    }

    /// Prints the port that it gets: any, or the one that it is given.
    static final class Allocation {
        void main(String[] args) {
            try {
                System.out.println(
                        args.length == 0
                                ? FreePorts.next()
                                : FreePorts.reserveOneOf(Integer.parseInt(args[0])));
            } catch (IOException refused) {
                System.out.println(refused.getMessage());
            }
        }
    }
}
