/// How the GPUs of one machine differ, and the reasons for waiting that come from hardware.
@NullMarked
package io.stoker.scheduler.hardware;

import org.jspecify.annotations.NullMarked;
