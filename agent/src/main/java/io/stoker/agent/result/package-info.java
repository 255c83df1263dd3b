/// The results on one node. [NodeResults] lists, seals and reads their folders, and [TreeCopy]
/// writes what other disks have. At a worker's start, [EarlierFiles] and [NodeInputs] bring what it
/// needs; at its end, [BesideCode] adds what it wrote into its own directory.
@NullMarked
package io.stoker.agent.result;

import org.jspecify.annotations.NullMarked;
