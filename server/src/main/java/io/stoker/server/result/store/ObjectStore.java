package io.stoker.server.result.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;

/// Keeps objects of at most 64 MiB under keys such as `DIGEST/manifest`. Calls block, and any
/// thread may make them.
public interface ObjectStore extends AutoCloseable {
    /// Stores an object durably. A reader gets all of it, or what the key held before.
    void put(String key, byte[] bytes) throws IOException;

    /// {@return the object}
    ///
    /// @throws NoSuchFileException only if the store answers, and lacks the key
    byte[] get(String key) throws IOException;

    /// Deletes the objects below `DIGEST` or `DIGEST/`, if there are any.
    void deleteAll(String prefix) throws IOException;

    /// {@return the directory or the URL, for messages}
    String description();

    @Override
    void close();

    /// Makes a missing directory. A bucket is not called, so a controller starts during an outage.
    ///
    /// @param setting an absolute directory, or `s3://BUCKET/PREFIX`
    /// @param environment its endpoint, region and keys go before what the S3 client finds itself
    /// @throws IllegalArgumentException if the store cannot work as it is configured
    static ObjectStore open(String setting, Map<String, String> environment) {
        return setting.startsWith("s3://")
                ? BucketStore.open(setting, environment)
                : new DirectoryStore(Path.of(setting));
    }
}
