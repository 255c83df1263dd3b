package io.stoker.server.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.access.Caller;
import io.stoker.server.access.SignInCodes;
import io.stoker.server.access.Tokens;
import io.stoker.server.http.Asking;
import io.stoker.server.http.Door;
import io.stoker.server.http.Route;
import io.stoker.server.http.TestCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionRoutesTest {

    /// A code that one controller made is not known to another: all of it happens on one.
    @Test
    void whoeverIsAskedTheLeaderSignsIn() {
        try (TestCluster cluster = new TestCluster()) {
            Tokens tokens = new Tokens(cluster.controller(), Optional.empty());
            Asking asking = new Asking(cluster.controller());
            var routes =
                    new SessionRoutes(asking, new Caller(), tokens, new SignInCodes(), false)
                            .routes();

            assertThat(routes).isNotEmpty().allMatch(one -> one.source() == Route.Source.LEADER);
        }
    }

    @Test
    void pagesOfTheDashboardRunOnlyTheirOwnScriptsAndStandInNoFrame() {
        try (Door door = new Door()) {
            for (String page : List.of("/ui", "/ui/", "/ui/index.html", "/ui/jobs/1")) {
                assertThat(door.server.get(page).header("content-security-policy"))
                        .as(page)
                        .contains(
                                "default-src 'self';",
                                "object-src 'none';",
                                "frame-ancestors 'none'")
                        .containsPattern("script-src 'self'( 'sha256-[^']+')*;");
            }
        }
    }
}
