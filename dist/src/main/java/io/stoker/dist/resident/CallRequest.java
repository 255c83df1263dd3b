package io.stoker.dist.resident;

import io.stoker.cli.core.Caller;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What a launcher would have given to a Java process of its own.
///
/// @param process the launcher's folder in `/proc`
record CallRequest(
        Path process,
        Map<String, String> properties,
        List<String> words,
        Map<String, String> environment,
        Path directory) {

    /// The caller has this process's locale.
    private static final Charset ENCODING = Charset.forName(System.getProperty("native.encoding"));

    static CallRequest read(InputStream in) throws IOException {
        Path process = Path.of("/proc", field(in));
        Map<String, String> properties =
                pairs(fields(in).stream().map(option -> option.substring("-D".length())).toList());
        properties.put("os.name", System.getProperty("os.name"));
        String variables = new String(Files.readAllBytes(process.resolve("environ")), ENCODING);
        return new CallRequest(
                process,
                properties,
                fields(in),
                pairs(List.of(variables.split("\0"))),
                Files.readSymbolicLink(process.resolve("cwd")));
    }

    Session session(InputStream in, PrintStream out, PrintStream err, Caller caller) {
        Terminal terminal = Terminal.detect(properties, environment);
        return new Session(in, out, err, terminal, environment, properties, directory, caller);
    }

    private static Map<String, String> pairs(List<String> entries) {
        Map<String, String> pairs = new HashMap<>();
        for (String entry : entries) {
            int cut = entry.indexOf('=');
            if (cut > 0) {
                pairs.putIfAbsent(entry.substring(0, cut), entry.substring(cut + 1));
            }
        }
        return pairs;
    }

    private static List<String> fields(InputStream in) throws IOException {
        List<String> all = new ArrayList<>();
        for (int left = Integer.parseInt(field(in)); left > 0; left--) {
            all.add(field(in));
        }
        return all;
    }

    private static String field(InputStream in) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (int next = in.read(); next != 0; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            bytes.write(next);
        }
        return bytes.toString(ENCODING);
    }
}
