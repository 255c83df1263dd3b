/// `stoker ssh`, and the SSH server that OpenSSH's client starts as its `ProxyCommand`.
@NullMarked
package io.stoker.cli.verb.ssh;

import org.jspecify.annotations.NullMarked;
