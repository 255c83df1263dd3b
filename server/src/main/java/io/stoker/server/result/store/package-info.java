/// The shared directory or S3 bucket that the setting `resultStore` names. Only controllers use it.
@NullMarked
package io.stoker.server.result.store;

import org.jspecify.annotations.NullMarked;
