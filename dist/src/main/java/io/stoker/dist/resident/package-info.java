/// The process that runs one user's commands, so that they need not start Java.
/// `deploy/resident.sh` is the launcher's side, and decides which commands come here.
///
/// Bash can open only TCP sockets, so the process listens on loopback and writes a file that only
/// its user can read: `PID PORT KEY PROOF`, and a line with the identity of the callers that it
/// serves.
///
/// 1. The launcher sends a line with `KEY`. The answer `PROOF` promises that the call is served.
///    Until then the launcher may start Java instead; afterwards it never does.
/// 2. It sends its pid, the number of its properties and those, and the number of its words and
///    those, each ended by NUL. Its folder and variables are read from `/proc`.
/// 3. For each standard stream that the verb uses, it gets a line `DESCRIPTOR KEY`, connects again
///    with that key, and lets `cat` copy the bytes.
/// 4. It sends a line when it gets a signal. It gets `exit CODE`, or `stop` if no output is left to
///    wait for. When its connection closes, the call ends wherever it is.
/// 5. It gets `alive` every two seconds. After 20 seconds without a line it fails, and deletes the
///    file, so that the next call gets another process.
@NullMarked
package io.stoker.dist.resident;

import org.jspecify.annotations.NullMarked;
