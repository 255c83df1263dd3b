/// The shipped brain and reconciler against a model of the apiserver, under seeded faults.
@NullMarked
package io.stoker.kubernetes.trial;

import org.jspecify.annotations.NullMarked;
