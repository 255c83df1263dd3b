/// `stoker service`.
@NullMarked
package io.stoker.cli.verb.service;

import org.jspecify.annotations.NullMarked;
