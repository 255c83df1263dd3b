package io.stoker.model.access;

import io.stoker.model.JobSpec;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import java.util.regex.Pattern;

/// A secret that a user has set for their own jobs.
///
/// @param sealed the encrypted value; the state never holds its key
public record UserSecret(String owner, String name, String sealed, long updatedAt)
        implements Resource {

    /// The kind of its [Subject].
    public static final String KIND = "secret";

    /// The names that a job file can refer to.
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9_@-][A-Za-z0-9._@-]{0,99}");

    /// The exit code with which a node refuses a job for a secret that it lacks: `EX_CONFIG`.
    public static final int MISSING_CODE = 78;

    public static final int MAX_PER_USER = 100;

    /// Maximum length of all encrypted values of one user.
    public static final int MAX_CHARS_PER_USER = 512 << 10;

    /// Maximum length of all encrypted values of a cluster.
    public static final int MAX_CHARS = 64 << 20;

    public UserSecret {
        JobSpec.requireText("user", owner, 64);
        JobSpec.requireText("name", name, 128);
        if (name.contains("/")) {
            throw new IllegalArgumentException("name: expected one without /, found " + name);
        }
    }

    /// {@return the key in the state}
    public static String id(String owner, String name) {
        return owner + "/" + name;
    }

    @Override
    public Subject subject() {
        return Subject.of(KIND, id(owner, name));
    }
}
