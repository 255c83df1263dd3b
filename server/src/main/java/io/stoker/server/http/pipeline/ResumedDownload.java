package io.stoker.server.http.pipeline;

import io.stoker.model.edge.Sha256;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.ReplyLiveBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.function.Supplier;

/// Continues a download whose source broke off, as it does in an election. The download is read
/// again from its start, and goes on only if it begins with the bytes that the caller has.
final class ResumedDownload extends OutputStream {

    private static final int MAX_TRIES = 3;

    private final OutputStream out;
    private final MessageDigest digest = Sha256.newDigest();
    private byte[] sentDigest = new byte[0];
    private long sentBytes;
    private long bytesToSkip;

    /// False once the caller is gone or the content has changed.
    private boolean resumable = true;

    private ResumedDownload(OutputStream out) {
        this.out = out;
    }

    static Reply.Live of(Reply.Live first, Supplier<Reply> again) {
        return ReplyLiveBuilder.builder(first)
                .writer(out -> new ResumedDownload(out).copy(first, again))
                .build();
    }

    private void copy(Reply.Live first, Supplier<Reply> again) throws IOException {
        for (int tries = 1; ; tries++) {
            try {
                if (!((tries == 1 ? first : again.get()) instanceof Reply.Live source)) {
                    throw new IOException("the download is no longer available");
                }
                source.writer().write(this);
                if (bytesToSkip > 0 || !resumable) {
                    throw changed();
                }
                return;
            } catch (IOException | ProblemException broken) {
                if (!resumable || tries == MAX_TRIES) {
                    throw new IOException("the download broke off", broken);
                }
                if (bytesToSkip == 0) {
                    sentDigest = digest.digest();
                }
                digest.reset();
                bytesToSkip = sentBytes;
            }
        }
    }

    private IOException changed() {
        resumable = false;
        return new IOException("the content has changed");
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int skipped = (int) Math.min(bytesToSkip, length);
        digest.update(bytes, from, skipped);
        bytesToSkip -= skipped;
        if (!resumable || skipped > 0 && bytesToSkip == 0 && !matches()) {
            throw changed();
        }
        if (skipped < length) {
            digest.update(bytes, from + skipped, length - skipped);
            sentBytes += length - skipped;
            toCaller(to -> to.write(bytes, from + skipped, length - skipped));
        }
    }

    private boolean matches() {
        try {
            return MessageDigest.isEqual(((MessageDigest) digest.clone()).digest(), sentDigest);
        } catch (CloneNotSupportedException unknown) {
            return false;
        }
    }

    @Override
    public void flush() throws IOException {
        toCaller(OutputStream::flush);
    }

    private void toCaller(Reply.Writer action) throws IOException {
        try {
            action.write(out);
        } catch (IOException gone) {
            resumable = false;
            throw gone;
        }
    }
}
