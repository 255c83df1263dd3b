package io.stoker.api.access;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import org.jspecify.annotations.Nullable;

@Doc("The code of a sign-in link, or a token.")
@RequestBody
public record SignIn(@Nullable String code, @Nullable String token) {}
