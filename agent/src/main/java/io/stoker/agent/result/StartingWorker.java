package io.stoker.agent.result;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.files.NodeUploads;
import io.stoker.agent.sandbox.JobUser;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.Frames;
import io.stoker.model.worker.Order;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Exchange;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A worker that is about to start, and its way to the leader.
///
/// @param progress runs while a copy gets on, and throws once the start is aborted
public record StartingWorker(
        Order.StartWorker order,
        WorkerDirectory directory,
        Optional<JobUser> user,
        NodeUploads.Source controllers,
        PeerSecret secret,
        Runnable progress) {

    private static final long RETRY_MILLIS = 1_000;

    Exchange call() throws IOException {
        Frames frames = controllers.leader();
        frames.write(Frames.Type.START, Long.toString(order.jobId()), Exchange.KIND);
        return new Exchange(frames);
    }

    ResultSource remote(Exchange leader) {
        return new RemoteFiles(leader, secret);
    }

    ResultRequest.Worker.Builder name() {
        return ResultRequest.Worker.newBuilder()
                .setEpoch(order.epoch())
                .setMember(order.allocation().rank());
    }

    UserFiles files() {
        return JobUser.filesOf(user);
    }

    /// Makes a folder that only the job's user can enter.
    Path createFolder(Path folder) throws IOException {
        Files.createDirectory(folder, FileModes.attributes(folder, 0700));
        if (user.isPresent()) {
            user.get().own(folder);
        }
        return folder;
    }

    void pause() throws InterruptedIOException {
        try {
            Thread.sleep(RETRY_MILLIS);
        } catch (InterruptedException closing) {
            throw new InterruptedIOException("the agent is shutting down");
        }
        progress.run();
    }
}
