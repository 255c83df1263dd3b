package io.stoker.kubernetes.edge;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import io.fabric8.kubernetes.client.utils.OpenIDConnectionUtils;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One context of a kubeconfig file. The client library reads the cluster and certificates; the
/// rest of the user is read here, as kubectl does.
///
/// @param folder what relative paths start from
record Kubeconfig(
        Path folder, String context, Config config, AuthInfo user, Optional<ExecPlugin> plugin) {
    private static final int MAX_FILE_BYTES = 16 << 20;
    private static final int OIDC_SECONDS = 30;

    /// @param context null for the file's current one
    static Kubeconfig read(Path file, @Nullable String context) throws IOException {
        if (Files.size(file) > MAX_FILE_BYTES) {
            throw new IOException("it is larger than 16 MiB");
        }
        if (Files.isRegularFile(file) && Files.size(file) == 0) {
            throw new IOException("it is empty; write it with `kubectl config view --raw`");
        }
        Path folder = file.toAbsolutePath().resolveSibling("");
        var all = KubeConfigUtils.parseConfig(file.toAbsolutePath().toFile());
        String name = context == null ? all.getCurrentContext() : context;
        if (!isSet(name)) {
            throw new IOException(
                    "it has no current context; choose one with `kubectl config use-context`");
        }
        Context chosen =
                find("context", name, all.getContexts(), NamedContext::getName).getContext();
        Cluster cluster =
                find("cluster", chosen.getCluster(), all.getClusters(), NamedCluster::getName)
                        .getCluster();
        AuthInfo user =
                isSet(chosen.getUser())
                        ? find("user", chosen.getUser(), all.getUsers(), NamedAuthInfo::getName)
                                .getUser()
                        : null;
        user = user == null ? new AuthInfo() : user;
        if (!isSet(cluster.getServer())) {
            throw new IOException("cluster " + chosen.getCluster() + " has no server");
        }
        ExecConfig exec = user.getExec();
        user.setExec(null); // The library would run it, through a shell.
        Config config = Config.empty();
        KubeConfigUtils.merge(config, name, all);
        Config.configFromSysPropsOrEnvVars(config);
        if (!config.getMasterUrl().contains("://")) {
            config.setMasterUrl("https://" + config.getMasterUrl());
        }
        boolean hasToken = isSet(user.getToken()) || isSet(user.getTokenFile());
        return new Kubeconfig(
                folder,
                name,
                config,
                user,
                exec == null || hasToken
                        ? Optional.empty()
                        : Optional.of(ExecPlugin.of(exec, cluster, folder)));
    }

    private static <T> T find(String kind, String name, List<T> all, Function<T, String> nameOf)
            throws IOException {
        return all.stream()
                .filter(one -> Objects.equals(name, nameOf.apply(one)))
                .findFirst()
                .orElseThrow(() -> new IOException("it has no %s named %s".formatted(kind, name)));
    }

    static boolean isSet(@Nullable String text) {
        return text != null && !text.isEmpty();
    }

    static String base64(Path file) throws IOException {
        return Base64.getEncoder().encodeToString(SmallFile.bytes(file, MAX_FILE_BYTES));
    }

    /// {@return the value of the header `Authorization`; empty where the user has none} May call an
    /// identity provider.
    String authorization() throws IOException {
        if (isSet(user.getTokenFile())) {
            Path file = folder.resolve(user.getTokenFile());
            if (Files.isReadable(file)) {
                return bearer("tokenFile " + file, SmallFile.text(file, MAX_FILE_BYTES));
            }
            if (!isSet(user.getToken())) {
                throw new IOException("tokenFile: expected a readable file, found " + file);
            }
        }
        if (isSet(user.getToken())) {
            return bearer("token", user.getToken());
        }
        if (user.getAuthProvider() != null) {
            String provider = user.getAuthProvider().getName();
            boolean expired =
                    "oidc".equals(provider) && OpenIDConnectionUtils.idTokenExpired(config);
            return bearer(
                    "auth-provider " + provider,
                    expired ? refreshedIdToken() : config.getAutoOAuthToken());
        }
        if (isSet(config.getUsername())) {
            return HttpClientUtils.basicCredentials(
                    config.getUsername(), Objects.requireNonNullElse(config.getPassword(), ""));
        }
        return isSet(config.getAutoOAuthToken()) ? bearer("token", config.getAutoOAuthToken()) : "";
    }

    /// The library writes the new tokens into the file, as kubectl does.
    private String refreshedIdToken() throws IOException {
        var provider = new TreeMap<>(user.getAuthProvider().getConfig());
        if (provider.get("idp-certificate-authority") instanceof String file) {
            provider.putIfAbsent("idp-certificate-authority-data", base64(folder.resolve(file)));
        }
        return OpenIDConnectionUtils.resolveOIDCTokenFromAuthConfig(
                        config, provider, new JdkHttpClientFactory().newBuilder())
                .orTimeout(OIDC_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /// Checked here, because the HTTP client's refusal would quote the token.
    static String bearer(String source, @Nullable String token) throws IOException {
        if (token == null || !token.strip().matches("[ -~]+")) {
            throw new IOException(source + ": expected a token on one line, found none");
        }
        return "Bearer " + token.strip();
    }

    /// {@return the headers for `as`, `as-uid`, `as-groups` and `as-user-extra`}
    Map<String, List<String>> impersonation() {
        var headers = new TreeMap<String, List<String>>();
        if (isSet(user.getAs())) {
            headers.put("Impersonate-User", List.of(user.getAs()));
        }
        if (isSet(user.getAsUid())) {
            headers.put("Impersonate-Uid", List.of(user.getAsUid()));
        }
        if (user.getAsGroups() != null) {
            headers.put("Impersonate-Group", user.getAsGroups());
        }
        if (user.getAsUserExtra() != null) {
            user.getAsUserExtra()
                    .forEach((key, values) ->
                            headers.put(
                                    "Impersonate-Extra-"
                                            + URLEncoder.encode(key, StandardCharsets.UTF_8)
                                                    .replace("+", "%20"),
                                    values));
        }
        return headers;
    }
}
