/// The connection to a real apiserver: watches, requests, and reading its objects. fabric8 supplies
/// the kubeconfig's parser, HTTP and TLS.
@NullMarked
package io.stoker.kubernetes.edge;

import org.jspecify.annotations.NullMarked;
