/// Who may speak with whom between machines: the cluster's own certificate authority, the keys and
/// certificates of its controllers and nodes, tokens to join, and what was revoked.
///
/// ```
/// stoker certs join --> Invitations --> JoinToken --> a new machine
///                                                          | its key stays there
///        Authority  <-- name and public key, with the token +
///            | certificate
///            v
///        Credentials --> key manager, trust manager --> every port and channel
/// ```
///
/// A certificate names an identity in the cluster (`stoker://node/n02`); host names do not count.
/// Every controller has the authority's key. A revocation names a holder and its last invalid
/// generation, so lists can be merged in any order. `Rollover` describes how the authority is
/// rotated. Changed files are read again at run time.
@NullMarked
package io.stoker.trust;

import org.jspecify.annotations.NullMarked;
