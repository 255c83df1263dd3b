package io.stoker.server.slurm;

import java.util.function.Function;

/// A column of `squeue` or `sinfo`.
///
/// @param letters its letters in `--format`; empty when it has none
/// @param names its names in `--Format`, separated by spaces
record Field<T>(String letters, String names, String title, Function<T, String> value) {}
