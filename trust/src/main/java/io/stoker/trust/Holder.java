package io.stoker.trust;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Whom a certificate is for. It stands in there as a name of its own kind, `stoker://node/n02`, so
/// that it cannot be taken for a host.
///
/// @param kind what it may do
/// @param name a node's or a controller's name in the cluster
public record Holder(Kind kind, String name) implements Comparable<Holder> {

    private static final String SCHEME = "stoker://";
    private static final int HOST_NAME = 2;
    private static final int URI_NAME = 6;
    private static final int ADDRESS_NAME = 7;

    /// What a process is to the others.
    public enum Kind {
        CONTROLLER,
        NODE,
        /// A kube-scheduler. It may call the extender routes, and nothing else.
        SCHEDULER;

        /// {@return the word for it}
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Holder {
        if (name.isBlank()
                || name.length() > 128
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "name: expected 1 to 128 characters without control characters, found '%s'"
                            .formatted(name));
        }
    }

    /// {@return a node}
    public static Holder node(String name) {
        return new Holder(Kind.NODE, name);
    }

    /// {@return a controller}
    public static Holder controller(String name) {
        return new Holder(Kind.CONTROLLER, name);
    }

    /// {@return whom a certificate is for; empty when it is not one of ours}
    public static Optional<Holder> of(X509Certificate certificate) {
        return names(certificate, URI_NAME).stream()
                .flatMap(name -> parse(name).stream())
                .findFirst();
    }

    /// {@return host names and addresses at which the holder of a certificate is reached}
    public static List<String> hosts(X509Certificate certificate) {
        List<String> hosts = new ArrayList<>(names(certificate, HOST_NAME));
        hosts.addAll(names(certificate, ADDRESS_NAME));
        return hosts;
    }

    /// {@return the names of one kind (RFC 5280, 4.2.1.6)}
    private static List<String> names(X509Certificate certificate, int kind) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> name.get(0).equals(kind))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
    }

    /// {@return the holder that [#uri] gave, empty for any other text}
    static Optional<Holder> parse(String uri) {
        for (Kind kind : Kind.values()) {
            String start = SCHEME + kind.word() + "/";
            if (uri.startsWith(start)) {
                try {
                    String name = uri.substring(start.length());
                    return Optional.of(
                            new Holder(kind, URLDecoder.decode(name, StandardCharsets.UTF_8)));
                } catch (IllegalArgumentException noName) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    /// {@return as it stands in a certificate}
    String uri() {
        return SCHEME + kind.word() + "/" + URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    @Override
    public int compareTo(Holder other) {
        return Comparator.comparing(Holder::kind).thenComparing(Holder::name).compare(this, other);
    }

    @Override
    public String toString() {
        return kind.word() + " " + name;
    }
}
