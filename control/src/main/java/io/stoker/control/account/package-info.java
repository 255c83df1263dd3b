/// What the state tells the history: bookings of GPU time, and ends of attempts and jobs.
@NullMarked
package io.stoker.control.account;

import org.jspecify.annotations.NullMarked;
