/// Nodes that answer but fail their work: `UserEvidence` collects the failures, and
/// `FailingNodeLoop` avoids and drains such nodes.
@NullMarked
package io.stoker.control.failing;

import org.jspecify.annotations.NullMarked;
