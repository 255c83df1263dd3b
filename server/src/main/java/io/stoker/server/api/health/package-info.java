/// Health and failure risk over HTTP.
@NullMarked
package io.stoker.server.api.health;

import org.jspecify.annotations.NullMarked;
