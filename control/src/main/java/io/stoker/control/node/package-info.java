/// What decisions compute about one node: which registration is newer, and whether workers fit.
@NullMarked
package io.stoker.control.node;

import org.jspecify.annotations.NullMarked;
