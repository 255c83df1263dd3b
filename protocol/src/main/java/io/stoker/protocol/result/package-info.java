/// How results travel. A [ResultSource] lists a folder as a manifest and sends its files as a
/// [FileStream]. [MergedResult] makes one tree of several folders, and an [Exchange] carries the
/// requests through a tunnel.
@NullMarked
package io.stoker.protocol.result;

import org.jspecify.annotations.NullMarked;
