package io.stoker.spec.foreign;

import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.util.ArrayList;
import java.util.List;

/// Cuts a YAML file into its documents. Each keeps the line numbers of the file.
final class Documents {
    private Documents() {}

    /// {@return the documents that hold something}
    ///
    /// @param name of the file, for messages
    static List<Tree> read(String text, String name) {
        List<Tree> documents = new ArrayList<>();
        StringBuilder one = new StringBuilder();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (line.matches("---(\\s.*)?") || line.matches("\\.\\.\\.\\s*")) {
                add(one, name, documents);
                one = new StringBuilder("\n".repeat(number));
            } else {
                one.append(line).append('\n');
            }
        }
        add(one, name, documents);
        if (documents.isEmpty()) {
            throw new ImportException(
                    name + ": expected a description of a job, found an empty file");
        }
        return documents;
    }

    private static void add(StringBuilder text, String name, List<Tree> documents) {
        boolean empty =
                text.toString().lines().allMatch(line -> line.isBlank() || line.matches("\\s*#.*"));
        if (empty) {
            return;
        }
        try {
            documents.add(Trees.read(text.toString(), Format.YAML));
        } catch (MalformedException malformed) {
            throw new ImportException(name + ": " + malformed.problem().line());
        }
    }
}
