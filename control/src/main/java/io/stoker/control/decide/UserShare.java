package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.model.FeatureLevel;
import io.stoker.model.Rejection;
import io.stoker.model.User;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// One user's share of services, schedules and tokens. It shrinks with what is left, so a single
/// user can have four fifths of the maximum, and a user who has none is refused last.
final class UserShare {

    private static final int TIMES_FREE = 4;

    private UserShare() {}

    /// {@return why the user may not add one more} A guest counts as its host.
    ///
    /// @param owners the user of each one that exists
    static Optional<Rejection> refuses(
            ClusterState state, String user, Stream<String> owners, int maximum, String plural) {
        if (state.featureLevel() < FeatureLevel.TEAMS) {
            return Optional.empty();
        }
        String host = User.hostOf(user);
        List<String> hosts = owners.map(User::hostOf).toList();
        int owned = Collections.frequency(hosts, host);
        return owned < TIMES_FREE * (maximum - hosts.size())
                ? Optional.empty()
                : Optional.of(
                        new Rejection.ShareExceeded(
                                "%s has %d of the cluster's maximum of %d %s, and the rest is kept for other users; remove some first"
                                        .formatted(host, owned, maximum, plural)));
    }
}
