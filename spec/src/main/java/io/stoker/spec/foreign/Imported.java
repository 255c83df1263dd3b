package io.stoker.spec.foreign;

import io.stoker.spec.json.Json;
import io.stoker.spec.sbatch.Note;
import java.util.List;

/// A job file made of a foreign one.
///
/// @param notes what differs, and what was left out
public record Imported(Json file, List<Note> notes) {}
