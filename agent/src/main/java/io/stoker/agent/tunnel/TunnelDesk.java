package io.stoker.agent.tunnel;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.process.PythonStacks;
import io.stoker.agent.process.WorkerAccess;
import io.stoker.agent.result.ResultDesk;
import io.stoker.agent.use.GpuMeters;
import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.model.edge.Periodic;
import io.stoker.protocol.net.TunnelStream;
import io.stoker.protocol.proto.AgentsGrpc;
import io.stoker.protocol.proto.OpenTunnel;
import io.stoker.protocol.proto.TunnelBytes;
import io.stoker.protocol.result.Exchange;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Opens the tunnels that the controller asks for, and serves each on a thread of its own.
public final class TunnelDesk implements AutoCloseable {

    private final WorkerAccess workers;
    private final ResultDesk results;
    private final IdleWatch idle;
    private final Listeners listeners;
    private final ExecSessions commands;
    private final Set<Frames> open = ConcurrentHashMap.newKeySet();
    private final Set<ByteString> served = ConcurrentHashMap.newKeySet();

    /// @param endIdle stops a worker that has been idle for too long
    public TunnelDesk(
            WorkerAccess workers,
            ResultDesk results,
            GpuMeters meters,
            ScheduledExecutorService timer,
            Consumer<WorkerKey> endIdle) {
        this.workers = workers;
        this.results = results;
        this.commands = new ExecSessions(workers);
        this.listeners = new Listeners(key -> workers.processes(key), System::nanoTime);
        this.idle = new IdleWatch(workers, meters, endIdle);
        Periodic.schedule(timer, idle::look, 1, 1, TimeUnit.SECONDS);
    }

    public void open(Channel controller, OpenTunnel request) {
        // The leader repeats a request on a new stream, and closes the second call for it. That
        // call could have claimed the worker's input, which would then end empty.
        if (!served.add(request.getSecret())) {
            return;
        }
        // Terminals and pipes block their thread in the kernel.
        Thread.ofPlatform()
                .daemon()
                .name("stoker-tunnel")
                .start(() -> {
                    try (Frames frames = connect(controller, request.getSecret())) {
                        open.add(frames);
                        frames.onClose(() -> open.remove(frames));
                        serve(request, frames);
                        frames.drain();
                    } catch (IOException closed) {
                        // The client closes once it has the last frame, so that none is lost.
                    } finally {
                        served.remove(request.getSecret());
                    }
                });
    }

    private void serve(OpenTunnel request, Frames frames) throws IOException {
        WorkerKey key = new WorkerKey(request.getJobId(), request.getEpoch(), request.getRank());
        Runnable used = () -> idle.used(key);
        try {
            switch (request.getKind()) {
                case "exec" -> commands.serve(key, frames, used);
                case "stacks" -> {
                    for (PythonStacks.Stack one : workers.stacks(key)) {
                        frames.write(
                                Frames.Type.DATA, one.rank(), Long.toString(one.pid()), one.text());
                    }
                    frames.write(Frames.Type.EXIT);
                }
                case "stdin" -> workers.pipes().receiveInput(key, frames, used);
                case "stdout" -> workers.pipes().sendOutput(key, frames);
                case "files" -> workers.outputs().send(key, request.getArgument(), frames);
                case Exchange.KIND -> results.serve(new Exchange(frames));
                case "list-outputs" ->
                        frames.write(
                                Frames.Type.EXIT,
                                workers.outputs().list(key, request.getArgument()));
                case "outputs" ->
                        frames.write(
                                Frames.Type.EXIT, workers.outputs().locate(request.getArgument()));
                case "delete-outputs" ->
                        frames.write(
                                Frames.Type.EXIT,
                                workers.outputs().delete(key, request.getArgument()).toString());
                case "port" ->
                        new PortForward(workers, listeners, key, frames, used)
                                .run(request.getArgument());
                default ->
                        throw new IOException(
                                "this node's agent is too old for " + request.getKind());
            }
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException failed) {
            frames.write(Frames.Type.FAILED, String.valueOf(failed.getMessage()));
        }
    }

    /// {@return a call for the upload of a job}
    public static Frames upload(Channel controller) {
        Call call = new Call();
        AgentsGrpc.newStub(controller).upload(call);
        return Frames.over(call.stream().duplex());
    }

    private static Frames connect(Channel controller, ByteString secret) {
        Call call = new Call();
        var requests =
                (ClientCallStreamObserver<TunnelBytes>) AgentsGrpc.newStub(controller).tunnel(call);
        Duplex duplex = call.stream().duplex();
        requests.onNext(TunnelBytes.newBuilder().setData(secret).build());
        return Frames.over(duplex);
    }

    @Override
    public void close() {
        commands.close();
        List.copyOf(open).forEach(Frames::close);
    }

    private static final class Call implements ClientResponseObserver<TunnelBytes, TunnelBytes> {

        private @Nullable TunnelStream stream;

        TunnelStream stream() {
            return Objects.requireNonNull(stream);
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<TunnelBytes> call) {
            call.disableAutoRequestWithInitial(TunnelStream.WINDOW);
            stream = new TunnelStream(call, () -> call.cancel("closed", null));
        }

        @Override
        public void onNext(TunnelBytes message) {
            stream().onNext(message);
        }

        @Override
        public void onError(Throwable failure) {
            stream().onError(failure);
        }

        @Override
        public void onCompleted() {
            stream().onCompleted();
        }
    }
}
