package io.stoker.agent.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.SortedMap;

/// The token by which a worker calls the API for its job. It stands in a file that only the
/// worker's user can read, not in its environment, which programs like to print.
public final class ApiToken {

    /// Under which name the token comes with an order.
    public static final String VARIABLE = "STOKER_API_TOKEN";

    private static final String FILE_VARIABLE = "STOKER_TOKEN_FILE";

    private ApiToken() {}

    /// Moves the token out of the variables into a file, and names that file instead.
    ///
    /// @param folder the worker's own, which is given to its user
    public static void settle(SortedMap<String, String> variables, Path folder) throws IOException {

        String token = variables.remove(VARIABLE);
        if (token == null) {
            return;
        }
        Path file = folder.resolve(".api-token");
        Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, token + "\n", StandardOpenOption.WRITE);
        variables.put(FILE_VARIABLE, file.toString());
    }
}
