package io.stoker.spec.foreign;

import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.util.List;

/// Reads the documents of a foreign file.
final class Documents {
    private Documents() {}

    /// {@return the documents that hold something; at least one}
    static List<Tree> read(String text) {
        try {
            List<Tree> documents = Trees.documents("", text);
            if (documents.isEmpty()) {
                throw new ImportException("expected a description of a job, found an empty file");
            }
            return documents;
        } catch (MalformedException malformed) {
            throw new ImportException(malformed.problem().line());
        }
    }

    /// {@return the document of a system whose files hold one}
    static Tree single(List<Tree> documents) {
        if (documents.size() > 1) {
            throw new ImportException(
                    "expected one document, found %d; import them one by one"
                            .formatted(documents.size()));
        }
        return documents.getFirst();
    }
}
