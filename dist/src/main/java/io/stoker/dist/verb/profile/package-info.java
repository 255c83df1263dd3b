/// `stoker profile`, and its reader of PyTorch profiler traces.
@NullMarked
package io.stoker.dist.verb.profile;

import org.jspecify.annotations.NullMarked;
