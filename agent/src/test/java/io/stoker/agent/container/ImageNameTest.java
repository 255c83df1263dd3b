package io.stoker.agent.container;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageNameTest {
    @ParameterizedTest
    @CsvSource({
        "ubuntu:24.04, docker.io/library/ubuntu:24.04",
        "docker://pytorch/pytorch, docker.io/pytorch/pytorch",
        "ubuntu@sha256:12, docker.io/library/ubuntu@sha256:12",
        "$oauthtoken@nvcr.io#nvidia/pytorch:25.01-py3, nvcr.io/nvidia/pytorch:25.01-py3",
        "store:5000#a:sha256:12, store:5000/a@sha256:12",
        "localhost/a, localhost/a"
    })
    void readsTheSpellingsOfEnroot(String given, String full) {
        assertThat(new ImageName(given).full()).isEqualTo(full);
    }
}
