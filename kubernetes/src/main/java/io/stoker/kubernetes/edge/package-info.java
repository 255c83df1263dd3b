/// The connection to a real apiserver: watches, requests, and reading its objects. fabric8 supplies
/// the kubeconfig, credentials and TLS.
@NullMarked
package io.stoker.kubernetes.edge;

import org.jspecify.annotations.NullMarked;
