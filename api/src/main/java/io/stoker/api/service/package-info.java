/// Requests and replies about services.
@NullMarked
package io.stoker.api.service;

import org.jspecify.annotations.NullMarked;
