package io.stoker.chaos.world;

import java.util.ArrayDeque;
import java.util.Optional;

/// One life of a process. While it is frozen (SIGSTOP, a long pause of its JVM) what reaches it
/// waits and is dealt with in order afterwards; once it is dead nothing reaches it. One writer.
public final class Program {

    private final Timeline time;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final Optional<Program> host;
    private boolean frozen;
    private boolean dead;

    /// A program that runs from now on.
    public Program(Timeline time) {
        this.time = time;
        this.host = Optional.empty();
    }

    /// A program that also stands still while its host does.
    public Program(Program host) {
        this.time = host.time;
        this.host = Optional.of(host);
    }

    /// Does something in this program, as soon as it can.
    public void run(Runnable what) {
        if (host.isPresent()) {
            host.get().run(() -> take(what));
        } else {
            take(what);
        }
    }

    private void take(Runnable what) {
        if (dead) {
            return;
        }
        if (frozen || !waiting.isEmpty()) {
            waiting.add(what);
        } else {
            what.run();
        }
    }

    /// {@return milliseconds since this world began}
    public long now() {
        return time.now();
    }

    /// Sets a timer in this program.
    public void after(long millis, Runnable what) {
        time.after(millis, () -> run(what));
    }

    /// Stops it from doing anything.
    public void freeze() {
        frozen = true;
    }

    /// Lets it go on: first with what waits.
    public void thaw() {
        host.ifPresentOrElse(one -> one.run(this::goOn), this::goOn);
    }

    private void goOn() {
        frozen = false;
        while (!waiting.isEmpty() && !frozen && !dead) {
            waiting.peek().run();
            waiting.poll();
        }
    }

    /// Kills it.
    public void kill() {
        dead = true;
        waiting.clear();
    }

    /// {@return whether it is there, frozen or not}
    public boolean alive() {
        return !dead;
    }

    /// {@return whether it does anything now}
    public boolean running() {
        return !dead && !frozen;
    }
}
