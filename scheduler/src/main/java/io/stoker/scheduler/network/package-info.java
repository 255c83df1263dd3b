/// The neural network of the order `learned`: its arithmetic ([Network]), its weights as text
/// ([Weights], [BuiltInWeights]), and the choice that it makes ([Chooser]). Knows nothing of jobs.
@NullMarked
package io.stoker.scheduler.network;

import org.jspecify.annotations.NullMarked;
