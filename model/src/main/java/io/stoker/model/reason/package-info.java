/// Codes that the state stores beside a message. Decisions read the code; the message is only
/// shown.
///
/// A codec stores a code only where `LegacyCodes` would not derive it from the message, so a state
/// of an older release keeps its bytes. A command that needs its code stored has feature level 15.
@NullMarked
package io.stoker.model.reason;

import org.jspecify.annotations.NullMarked;
