package io.stoker.agent.files;

import io.stoker.agent.sandbox.JobUser;
import io.stoker.protocol.files.FileRights;
import java.io.IOException;
import java.util.Optional;

/// File access as a job's user, or as the agent where the job has no other.
record UserRights(Optional<JobUser> user) implements FileRights {
    @Override
    public <T> T run(Call<T> call) throws IOException {
        return JobUser.filesOf(user).access(call::run);
    }
}
