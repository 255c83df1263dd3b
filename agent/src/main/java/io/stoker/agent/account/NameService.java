package io.stoker.agent.account;

import io.stoker.model.edge.ProcessTimeout;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Looks accounts up as a login does, so LDAP and SSSD count. Safe for any thread.
public final class NameService {
    private static final long TIMEOUT_SECONDS = 10;
    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_ANSWER_BYTES = 1 << 20;
    private static final int DEFAULT_UID_MIN = 1_000;
    private static final int NOBODY = 65_534;
    static final String SEARCH_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

    /// Rows of `/proc/PID/limits` and their options of `prlimit`. Locked memory is left out: RDMA
    /// needs the agent's, which is unlimited.
    private static final Map<String, String> LIMITS =
            Map.ofEntries(
                    Map.entry("Max cpu time", "cpu"),
                    Map.entry("Max file size", "fsize"),
                    Map.entry("Max data size", "data"),
                    Map.entry("Max stack size", "stack"),
                    Map.entry("Max core file size", "core"),
                    Map.entry("Max resident set", "rss"),
                    Map.entry("Max processes", "nproc"),
                    Map.entry("Max open files", "nofile"),
                    Map.entry("Max address space", "as"),
                    Map.entry("Max file locks", "locks"),
                    Map.entry("Max pending signals", "sigpending"),
                    Map.entry("Max msgqueue size", "msgqueue"),
                    Map.entry("Max nice priority", "nice"),
                    Map.entry("Max realtime priority", "rtprio"));

    private record Cached(Account account, long foundAt) {}

    private final boolean withLimits;
    private final Map<String, Cached> cache = new ConcurrentHashMap<>();

    /// @param withLimits whether accounts get the limits of their sessions, or keep the agent's
    public NameService(boolean withLimits) {
        this.withLimits = withLimits;
    }

    /// {@return the account of exactly this name; empty when this node has none}
    public Optional<Account> find(String name) throws IOException {
        long now = System.nanoTime();
        cache.values().removeIf(cached -> now - cached.foundAt() > CACHE_NANOS);
        Cached known = cache.get(name);
        if (known != null) {
            return Optional.of(known.account());
        }
        // getent also takes a number for a user id, and some directories ignore case.
        Optional<Account> found = lookUp(name).filter(account -> account.name().equals(name));
        found.ifPresent(account -> cache.put(name, new Cached(account, now)));
        return found;
    }

    /// {@return the account of a name or a user id}
    public Optional<Account> lookUp(String nameOrId) throws IOException {
        String[] fields = answer("getent", "passwd", "--", nameOrId).split(":", -1);
        if (fields.length < 7) {
            return Optional.empty();
        }
        try {
            List<Integer> groups =
                    Stream.of(answer("id", "-G", "--", fields[0]).split(" "))
                            .map(Integer::valueOf)
                            .toList();
            return Optional.of(
                    new Account(
                            fields[0],
                            Integer.parseInt(fields[2]),
                            Integer.parseInt(fields[3]),
                            Path.of(fields[5]),
                            groups,
                            withLimits ? limits(fields[0]) : List.of()));
        } catch (NumberFormatException unusable) {
            throw new IOException(
                    "jobUser: expected ids below 2^31 for account '%s'; check `id %s`"
                            .formatted(fields[0], fields[0]),
                    unusable);
        }
    }

    /// {@return whether an account is root, `nobody`, or below `UID_MIN` of `/etc/login.defs`}
    public static boolean isSystem(Account account) throws IOException {
        Path file = Path.of("/etc/login.defs");
        Matcher line =
                Pattern.compile("(?m)^\\s*UID_MIN\\s+(\\d{1,9})\\s*$")
                        .matcher(
                                Files.exists(file)
                                        ? Files.readString(file, StandardCharsets.ISO_8859_1)
                                        : "");
        int minimum = line.find() ? Integer.parseInt(line.group(1)) : DEFAULT_UID_MIN;
        return account.uid() < Math.max(1, minimum) || account.uid() == NOBODY;
    }

    /// `runuser` opens a PAM session, which applies `limits.conf`. The limits are read from
    /// `runuser` itself, which stays root: the account could tamper with its child.
    private static List<String> limits(String name) throws IOException {
        if (Stream.of(SEARCH_PATH.split(":"))
                .noneMatch(folder -> Files.exists(Path.of(folder, "runuser")))) {
            return List.of();
        }
        Process session = start("setsid", "runuser", "-u", name, "--", "cat");
        try (OutputStream input = session.getOutputStream();
                InputStream echo = session.getInputStream()) {
            input.write('\n');
            input.flush();
            if (echo.read() < 0) {
                throw new IOException("no session");
            }
            List<String> own = Files.readAllLines(Path.of("/proc/self/limits"));
            return Files.readAllLines(Path.of("/proc/" + session.pid() + "/limits")).stream()
                    .filter(row -> !own.contains(row))
                    .map(row -> row.split(" {2,}"))
                    .filter(cells -> LIMITS.containsKey(cells[0]))
                    .map(cells -> "%s=%s:%s".formatted(LIMITS.get(cells[0]), cells[1], cells[2]))
                    .toList();
        } catch (IOException refused) {
            throw new IOException(
                    "jobUser: PAM opens no session for '%s'; check `runuser -u %s true`"
                            .formatted(name, name),
                    refused);
        }
    }

    private static String answer(String... command) throws IOException {
        long begun = System.nanoTime();
        Process process = start(command);
        process.getOutputStream().close();
        try (InputStream output = process.getInputStream()) {
            String text = new String(output.readNBytes(MAX_ANSWER_BYTES), StandardCharsets.UTF_8);
            if (System.nanoTime() - begun >= TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
                throw new IOException(
                        "jobUser: the name service did not answer `%s` within %d s"
                                .formatted(String.join(" ", command), TIMEOUT_SECONDS));
            }
            return text.strip();
        }
    }

    private static Process start(String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("/usr/bin/env"));
        words.addAll(List.of(command));
        ProcessBuilder builder =
                new ProcessBuilder(words)
                        .directory(new File("/"))
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().put("PATH", SEARCH_PATH);
        return ProcessTimeout.start(builder, Duration.ofSeconds(TIMEOUT_SECONDS));
    }
}
