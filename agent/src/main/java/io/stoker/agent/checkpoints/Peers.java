package io.stoker.agent.checkpoints;

import io.stoker.agent.peer.Peer;
import io.stoker.agent.store.CheckpointStore;
import io.stoker.agent.store.Kept;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.protocol.proto.CheckpointPlaces;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches checkpoints from other nodes into this one's store. Safe for use by several threads.
final class Peers {
    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

    private final CheckpointStore store;
    private final PeerSecret secret;
    private final ExecutorService background;
    private final Newest<Part, CheckpointPlaces> copies = new Newest<>();

    /// What has most of its chunks in common from one checkpoint to the next: fetched one after the
    /// other, each brings only what is new.
    private record Part(long jobId, int part) {
        static Part of(CheckpointPlaces places) {
            return new Part(places.getCheckpoint().getJobId(), places.getCheckpoint().getPart());
        }
    }

    /// @param background takes its time
    Peers(CheckpointStore store, PeerSecret secret, ExecutorService background) {
        this.store = store;
        this.secret = secret;
        this.background = background;
    }

    static ContentId id(CheckpointPlaces places) {
        return ContentId.read(places.getCheckpoint().getId().asReadOnlyByteBuffer());
    }

    /// Brings a checkpoint here, or what of it is not here yet.
    Kept fetch(CheckpointPlaces wanted) throws IOException {
        IOException last = new IOException("no node that has it can be reached");
        for (String endpoint : wanted.getEndpointsList()) {
            try (Peer peer = new Peer(endpoint, secret)) {
                Kept kept = store.fetch(id(wanted), peer);
                keepSignature(kept, wanted);
                return kept;
            } catch (IOException next) {
                last = next;
            }
        }
        throw last;
    }

    /// {@return whether it is new here. A checkpoint serves without it, and it is sent again}
    private boolean keepSignature(Kept kept, CheckpointPlaces signed) {
        // A node may have passed this checkpoint off as that of a job of its own, to spoil its
        // signature.
        if (kept.origin().jobId() != signed.getCheckpoint().getJobId()) {
            return false;
        }
        try {
            return store.keepSignature(kept, signed.getCheckpoint().getSignature());
        } catch (IOException later) {
            LOG.warn("checkpoint {}: its signature is not kept: {}", kept.id(), later.toString());
            return false;
        }
    }

    /// Makes a copy of a checkpoint some time; of one that is here, keeps the signature.
    ///
    /// @param done is run after it, and after each that was wanted meanwhile
    void copy(CheckpointPlaces wanted, Runnable done) {
        Optional<Kept> here = store.find(id(wanted));
        if (here.isPresent()) {
            background.execute(() -> {
                if (keepSignature(here.get(), wanted)) {
                    done.run();
                }
            });
        } else if (wanted.getEndpointsCount() > 0 && copies.add(Part.of(wanted), wanted)) {
            background.execute(() -> {
                Optional<CheckpointPlaces> next = Optional.of(wanted);
                while (next.isPresent() && !background.isShutdown()) {
                    copy(next.get());
                    next = copies.next(Part.of(wanted));
                    done.run();
                }
            });
        }
    }

    private void copy(CheckpointPlaces wanted) {
        long job = wanted.getCheckpoint().getJobId();
        try {
            Kept kept = fetch(wanted);
            LOG.debug(
                    "job {}: a copy of the checkpoint of step {} is here",
                    job,
                    kept.origin().step());
        } catch (IOException | RuntimeException failed) {
            LOG.warn(
                    "job {}: no copy of a checkpoint could be made here: {}",
                    job,
                    failed.getMessage());
        }
    }
}
