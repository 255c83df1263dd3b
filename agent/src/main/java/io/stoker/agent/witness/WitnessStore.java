package io.stoker.agent.witness;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stoker.agent.core.WitnessState;
import io.stoker.model.NodeLease;
import io.stoker.model.edge.AtomicFile;
import io.stoker.protocol.WitnessContact;
import io.stoker.protocol.proto.WitnessFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Keeps a [WitnessState] in one file. The file is synced, because other nodes rely on this node's
/// extensions also after it lost power.
///
/// @param bootId this boot of the machine; stored times mean nothing in another one
public record WitnessStore(Path file, String bootId) {
    /// The file begins with a checksum as field 15, a `fixed32`, which earlier releases skip.
    private static final byte CHECKSUM_TAG = 15 << 3 | 5;

    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /// {@return the stored state, or that of a first start}
    public WitnessState load(long now) throws IOException {
        WitnessFile stored;
        try {
            stored = WitnessFile.parseFrom(checked(Files.readAllBytes(file)));
        } catch (NoSuchFileException first) {
            return WitnessState.fresh("");
        } catch (InvalidProtocolBufferException damaged) {
            throw new IOException(
                    file + " is damaged; delete it, and the leader assigns witnesses again",
                    damaged);
        }
        boolean sameBoot = stored.getBootId().equals(bootId);
        long longest = now + NodeLease.PLANNED_STOP_MILLIS;
        List<WitnessState.Grant> grants =
                stored.getGrantsList().stream()
                        .map(m ->
                                new WitnessState.Grant(
                                        m.getNodeId(),
                                        m.getSerial(),
                                        sameBoot ? Math.min(m.getUntil(), longest) : longest))
                        .toList();
        return new WitnessState(
                stored.getContact(),
                stored.getNodeId(),
                stored.getVersion(),
                WitnessContact.decode(stored.getCurrentList()),
                Optional.of(WitnessContact.decode(stored.getProposedList()))
                        .filter(_ -> stored.getHasProposal()),
                stored.getShortMillis(),
                grants);
    }

    /// Replaces the file in one step.
    public void save(WitnessState state) throws IOException {
        WitnessFile.Builder out =
                WitnessFile.newBuilder()
                        .setBootId(bootId)
                        .setContact(state.contact())
                        .setNodeId(state.nodeId())
                        .setVersion(state.version())
                        .setHasProposal(state.proposed().isPresent())
                        .setShortMillis(state.shortMillis());
        state.current().forEach(one -> out.addCurrent(WitnessContact.encode(one)));
        state.proposed()
                .orElse(List.of())
                .forEach(one -> out.addProposed(WitnessContact.encode(one)));
        for (WitnessState.Grant grant : state.grants()) {
            out.addGrantsBuilder()
                    .setNodeId(grant.nodeId())
                    .setSerial(grant.serial())
                    .setUntil(grant.until());
        }
        AtomicFile.secret(file)
                .writeDurably(next -> Files.write(next, sealed(out.build().toByteArray())));
    }

    private static byte[] sealed(byte[] message) {
        var crc = new CRC32C();
        crc.update(message);
        return ByteBuffer.allocate(HEADER_BYTES + message.length)
                .put(CHECKSUM_TAG)
                .putInt((int) crc.getValue())
                .put(message)
                .array();
    }

    private static byte[] checked(byte[] bytes) throws InvalidProtocolBufferException {
        if (bytes.length < HEADER_BYTES
                || bytes[0] == CHECKSUM_TAG
                        && !Arrays.equals(
                                bytes,
                                sealed(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length)))) {
            throw new InvalidProtocolBufferException("the checksum does not match");
        }
        return bytes;
    }
}
