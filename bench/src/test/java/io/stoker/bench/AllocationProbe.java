package io.stoker.bench;

import com.sun.management.ThreadMXBean;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// A Java agent that tells on a Unix socket how many bytes its JVM has allocated.
public final class AllocationProbe {

    private AllocationProbe() {}

    /// Runs in the measured JVM, for `-javaagent:JAR=SOCKET`.
    public static void premain(String socket) throws IOException {
        var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket));
        Thread.ofPlatform().name("allocation-probe").daemon().start(() -> answer(server));
    }

    private static void answer(ServerSocketChannel server) {
        while (true) {
            try (SocketChannel caller = server.accept()) {
                caller.write(ByteBuffer.allocate(Long.BYTES).putLong(0, allocatedHere()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// {@return the bytes that all threads of this JVM have allocated}
    static long allocatedHere() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
    }

    /// {@return the same for the JVM that listens on this socket}
    static long allocatedAt(Path socket) throws IOException {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return new DataInputStream(Channels.newInputStream(probe)).readLong();
        }
    }

    static void writeJar(Path jar) throws IOException {
        String name = AllocationProbe.class.getName();
        String file = name.replace('.', '/') + ".class";
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", name);
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream bytes = AllocationProbe.class.getResourceAsStream("/" + file)) {
            out.putNextEntry(new JarEntry(file));
            bytes.transferTo(out);
        }
    }
}
