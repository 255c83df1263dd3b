package io.stoker.server.result.store;

import io.stoker.model.edge.Proxies;
import io.stoker.server.outbound.Outbound;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// Objects in an S3 bucket. No other class names the AWS SDK, so it is loaded only for a bucket.
///
/// @param prefix empty, or with a final slash
record BucketStore(S3Client client, String bucket, String prefix) implements ObjectStore {
    private static final int CONNECT_MILLIS = 10_000;
    private static final int READ_MILLIS = 60_000;

    /// With all retries. It also ends a write that the other side has stopped reading.
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

    static ObjectStore open(String url, Map<String, String> environment) {
        String[] parts =
                (url.substring("s3://".length()) + "/").replaceAll("/+", "/").split("/", 2);
        try {
            return new BucketStore(client(environment), parts[0], parts[1]);
        } catch (SdkException noRegion) {
            throw new IllegalArgumentException(
                    "resultStore: the S3 client cannot start; is AWS_REGION set? "
                            + noRegion.getMessage(),
                    noRegion);
        }
    }

    private static S3Client client(Map<String, String> environment) {
        var outbound = new Outbound(new Proxies(environment));
        S3ClientBuilder builder =
                S3Client.builder()
                        .httpClient(
                                UrlConnectionHttpClient.create(url -> connection(outbound, url)))
                        .overrideConfiguration(calls -> calls.apiCallTimeout(CALL_TIMEOUT))
                        // Many stores know neither buckets in host names nor checksums in trailers.
                        .forcePathStyle(true)
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
        first(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .map(BucketStore::endpoint)
                .ifPresent(builder::endpointOverride);
        first(environment, "AWS_REGION", "AWS_DEFAULT_REGION")
                .map(Region::of)
                .ifPresent(builder::region);
        keys(environment)
                .map(StaticCredentialsProvider::create)
                .ifPresent(builder::credentialsProvider);
        return builder.build();
    }

    private static HttpURLConnection connection(Outbound outbound, URI url) {
        Outbound.Setup timeouts =
                connection -> {
                    connection.setConnectTimeout(CONNECT_MILLIS);
                    connection.setReadTimeout(READ_MILLIS);
                };
        try {
            return outbound.call(url, timeouts, connection -> connection);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static URI endpoint(String url) {
        if (!url.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
            throw new IllegalArgumentException(
                    "AWS_ENDPOINT_URL: expected a URL such as https://s3.example.org:8333, found "
                            + url.replaceAll("[^/]*@", ""));
        }
        return URI.create(url);
    }

    private static Optional<AwsCredentials> keys(Map<String, String> environment) {
        Optional<String> id = first(environment, "AWS_ACCESS_KEY_ID");
        Optional<String> secret = first(environment, "AWS_SECRET_ACCESS_KEY");
        Optional<String> token = first(environment, "AWS_SESSION_TOKEN");
        if (id.isEmpty() || secret.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                token.isEmpty()
                        ? AwsBasicCredentials.create(id.get(), secret.get())
                        : AwsSessionCredentials.create(id.get(), secret.get(), token.get()));
    }

    private static Optional<String> first(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    @Override
    public void put(String key, byte[] bytes) throws IOException {
        String name = prefix + Keys.checked(key);
        // `fromBytes` would copy them.
        RequestBody body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(bytes),
                        bytes.length,
                        "application/octet-stream");
        call("write", key, () -> client.putObject(put -> put.bucket(bucket).key(name), body));
    }

    @Override
    public byte[] get(String key) throws IOException {
        String name = prefix + Keys.checked(key);
        return call("read", key, () -> client.getObjectAsBytes(get -> get.bucket(bucket).key(name)))
                .asByteArrayUnsafe();
    }

    /// One at a time, because stores disagree on the checksum that a request for many must have.
    @Override
    public void deleteAll(String below) throws IOException {
        String folder = prefix + Keys.folder(below);
        var pages = client.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(folder));
        for (S3Object one : call("list", below, () -> pages.contents().stream().toList())) {
            call(
                    "delete",
                    below,
                    () -> client.deleteObject(it -> it.bucket(bucket).key(one.key())));
        }
    }

    private <T> T call(String verb, String key, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (S3Exception refused) {
            // The refusal of a large write comes without its body.
            String code =
                    Objects.requireNonNullElse(
                            refused.awsErrorDetails().errorCode(),
                            refused.statusCode() == 403 ? "AccessDenied" : "without a code");
            if (code.equals("NoSuchKey")) {
                throw new NoSuchFileException(description() + "/" + key);
            }
            // The store's own text may quote the signed request.
            throw new IOException(
                    "resultStore %s refused to %s %s: %d %s%s"
                            .formatted(
                                    description(),
                                    verb,
                                    key,
                                    refused.statusCode(),
                                    code,
                                    remedy(code)));
        } catch (SdkException | UncheckedIOException failed) {
            throw new IOException(
                    "resultStore %s could not %s %s: %s"
                            .formatted(description(), verb, key, failed.getMessage()),
                    failed);
        }
    }

    private static String remedy(String code) {
        return switch (code) {
            case "NoSuchBucket" -> "; create the bucket";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
                    "; check the controller's AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
            case "AccessDenied" ->
                    "; the controller needs a valid key that may list, read, write and delete there";
            case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
                    "; check the controller's AWS_REGION";
            default -> "";
        };
    }

    @Override
    public String description() {
        return ("s3://" + bucket + "/" + prefix).replaceAll("/$", "");
    }

    @Override
    public void close() {
        client.close();
    }
}
