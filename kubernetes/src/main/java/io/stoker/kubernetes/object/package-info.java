/// What scheduling needs to know of Kubernetes objects, and the calls that change them.
@NullMarked
package io.stoker.kubernetes.object;

import org.jspecify.annotations.NullMarked;
