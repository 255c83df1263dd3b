/// How folders travel. [ArchiveWriter] and [ArchiveReader] turn a folder into one stream and back.
/// `stoker cp` sends that stream as it is. An upload is cut into chunks by [ChunkOutput], and goes
/// from a [ChunkSender] to an [UploadStore]: from the client to a controller, and from there to
/// other controllers and to nodes.
@NullMarked
package io.stoker.protocol.files;

import org.jspecify.annotations.NullMarked;
