package io.stoker.spec.jobfile;

import io.stoker.model.JobSpec;
import io.stoker.model.files.JobFiles;
import io.stoker.spec.document.Fields;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads `upload`. The client has sent the folder, and put its id in the place of its name.
final class UploadKey {
    private UploadKey() {}

    static JobSpec read(Fields fields, JobSpec job) {
        Optional<String> upload = fields.text("upload");
        if (upload.isEmpty()) {
            return job;
        }
        if (JobFiles.id(upload.get()).isEmpty()) {
            fields.wrong(
                    "upload",
                    "expected the id of a folder that was sent, found %s; submit the file with `stoker submit`, which sends it"
                            .formatted(upload.get()));
        }
        job.workingDirectory()
                .filter(path -> path.startsWith("/"))
                .ifPresent(path ->
                        fields.wrong(
                                "workdir",
                                "expected a folder within the upload, such as src, found " + path));
        SortedMap<String, String> environment = new TreeMap<>(job.environment());
        environment.put(JobFiles.UPLOAD, upload.get());
        return job.withEnvironment(environment);
    }
}
