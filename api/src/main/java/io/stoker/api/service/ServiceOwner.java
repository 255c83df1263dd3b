package io.stoker.api.service;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;

@Doc("Who gets a service.")
@RequestBody
public record ServiceOwner(String user) {}
