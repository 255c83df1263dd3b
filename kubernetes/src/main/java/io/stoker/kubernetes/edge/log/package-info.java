/// Answers to questions about a pod's log, from the stream that the apiserver sends.
@NullMarked
package io.stoker.kubernetes.edge.log;

import org.jspecify.annotations.NullMarked;
