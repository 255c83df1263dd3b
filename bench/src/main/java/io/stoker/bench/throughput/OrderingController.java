package io.stoker.bench.throughput;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.stoker.model.JobSpec;
import io.stoker.model.access.JobAccounts;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.level.FeatureLevel;
import io.stoker.protocol.WordsCodec;
import io.stoker.protocol.proto.AgentsGrpc;
import io.stoker.protocol.proto.FromAgent;
import io.stoker.protocol.proto.HeartbeatSeen;
import io.stoker.protocol.proto.Registered;
import io.stoker.protocol.proto.ReportSeen;
import io.stoker.protocol.proto.StartWorker;
import io.stoker.protocol.proto.ToAgent;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The other end of one agent: orders workers as fast as the agent takes them and counts how they
/// end, with no scheduler and no journal, so that what is measured is the agent's own work.
final class OrderingController extends AgentsGrpc.AgentsImplBase implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 300;
    private static final int HEARTBEAT_MILLIS = 1_000;
    private static final int LEASE_MILLIS = 60_000;

    private final String name = "bench-" + UUID.randomUUID();
    private final Server server;
    private final CompletableFuture<StreamObserver<ToAgent>> registered = new CompletableFuture<>();
    private CompletableFuture<Void> allEnded = new CompletableFuture<>();
    private int open;

    OrderingController() throws IOException {
        this.server = InProcessServerBuilder.forName(name).addService(this).build().start();
    }

    ManagedChannel channel() {
        return InProcessChannelBuilder.forName(name).build();
    }

    @Override
    public StreamObserver<FromAgent> connect(StreamObserver<ToAgent> out) {
        return new StreamObserver<>() {
            @Override
            public void onNext(FromAgent message) {
                heard(message, out);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {
                out.onCompleted();
            }
        };
    }

    private synchronized void heard(FromAgent message, StreamObserver<ToAgent> out) {
        switch (message.getMessageCase()) {
            case REGISTER -> {
                out.onNext(
                        ToAgent.newBuilder()
                                .setRegistered(
                                        Registered.newBuilder()
                                                .setJobUser(JobAccounts.SHARED)
                                                .setFeatureLevel(FeatureLevel.NEWEST)
                                                .setNodeId(1)
                                                .setLeaseMillis(LEASE_MILLIS)
                                                .setHeartbeatMillis(HEARTBEAT_MILLIS))
                                .build());
                registered.complete(out);
            }
            case HEARTBEAT -> {
                long sequence = message.getHeartbeat().getSequence();
                HeartbeatSeen seen = HeartbeatSeen.newBuilder().setSequence(sequence).build();
                out.onNext(ToAgent.newBuilder().setHeartbeatSeen(seen).build());
            }
            case STARTED -> seen(message.getStarted().getReport(), out);
            case EXITED -> {
                var exited = message.getExited();
                seen(exited.getReport(), out);
                if (exited.getCode() != 0) {
                    allEnded.completeExceptionally(
                            new IllegalStateException("a worker failed: " + exited));
                }
                open--;
                if (open == 0) {
                    allEnded.complete(null);
                }
            }
            case CHECKPOINT -> seen(message.getCheckpoint().getNumber(), out);
            case FAULT, LOG, MESSAGE_NOT_SET -> {}
        }
    }

    private static void seen(long report, StreamObserver<ToAgent> out) {
        ReportSeen seen = ReportSeen.newBuilder().setReport(report).build();
        out.onNext(ToAgent.newBuilder().setReportSeen(seen).build());
    }

    /// Has the agent run jobs of one worker each, and waits until all have ended.
    ///
    /// @param firstJob number of the first; no number may come twice
    void run(JobSpec spec, long firstJob, int jobs) throws IOException, InterruptedException {
        try {
            StreamObserver<ToAgent> agent = registered.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            CompletableFuture<Void> ended = new CompletableFuture<>();
            synchronized (this) {
                allEnded = ended;
                open = jobs;
            }
            for (int i = 0; i < jobs; i++) {
                ToAgent order = order(spec, firstJob + i);
                synchronized (this) {
                    agent.onNext(order);
                }
            }
            ended.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException("the agent did not run %d workers".formatted(jobs), failed);
        }
    }

    private static ToAgent order(JobSpec spec, long job) {
        StartWorker.Builder start =
                StartWorker.newBuilder()
                        .setJobId(job)
                        .setAttempt(1)
                        .setEpoch(job)
                        .setAllocation(WordsCodec.encode(new Allocation(0, 1, 0, 0, 0, 0)))
                        .setSpec(WordsCodec.encode(spec))
                        .addGangNodes("bench")
                        .setMasterAddress("127.0.0.1");
        return ToAgent.newBuilder().setStart(start).build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
