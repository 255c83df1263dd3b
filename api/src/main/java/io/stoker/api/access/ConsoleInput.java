package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;

@Doc("What is typed into a console: at most 4,000 bytes.")
@RequestBody
public record ConsoleInput(String text) {}
