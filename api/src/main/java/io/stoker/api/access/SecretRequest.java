package io.stoker.api.access;

import io.stoker.api.schema.Doc;

@Doc("The value of a secret.")
public record SecretRequest(@Doc("1 byte to 64 KiB, without NUL") String value) {

    @Override
    public String toString() {
        return "SecretRequest[hidden]";
    }
}
