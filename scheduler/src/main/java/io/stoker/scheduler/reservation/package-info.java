/// Capacity that is set aside: claims of gangs that wait for victims to stop, places promised for
/// deadlines, and reservations.
@NullMarked
package io.stoker.scheduler.reservation;

import org.jspecify.annotations.NullMarked;
