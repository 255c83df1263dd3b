/// Limits how fast workers send, through `tc` and `nft`.
@NullMarked
package io.stoker.agent.shaping;

import org.jspecify.annotations.NullMarked;
