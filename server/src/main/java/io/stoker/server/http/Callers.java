package io.stoker.server.http;

import io.stoker.model.JobSpec;
import io.stoker.server.access.Identity;
import java.util.Optional;

/// Names who asks. Administrators of the whole cluster may speak for others, as the `stoker`
/// command does for the user who types; everybody else is who his token says.
public final class Callers {

    private Callers() {}

    /// {@return whose name a deed bears}
    public static String by(Request request) {
        return named(request, request.header("x-stoker-user"), "api");
    }

    /// {@return whose a job is that names nobody}
    public static String submitter(Request request) {
        return named(request, request.query().value("user"), JobSpec.NO_USER);
    }

    private static String named(Request request, Optional<String> claimed, String nobody) {
        Identity who = request.caller();
        String own = who.user().isEmpty() ? nobody : who.user();
        return who.unlimited()
                ? claimed.filter(name -> name.matches("[A-Za-z0-9._@-]{1,64}")).orElse(own)
                : own;
    }
}
