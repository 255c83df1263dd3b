package io.stoker.api.compat;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;

@Doc("The exit code and output of a Slurm command.")
@SchemaName("SlurmAnswer")
public record SlurmReply(int code, String output, String errors) {}
