package io.stoker.api.access;

import io.stoker.api.schema.Doc;

@Doc("A link that signs a browser in, once.")
public record SignInLink(String apiVersion, String kind, String path) {}
