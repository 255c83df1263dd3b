package io.stoker.agent.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistriesTest {
    private final Registries registries =
            new Registries(List.of("hub.example/team", "store:5000"), 1_000);

    @ParameterizedTest
    @ValueSource(
            strings = {"hub.example/team/torch", "hub.example/team/a/b:2.9-cuda", "store:5000/x:1"})
    void allowsNamesBelowItsPlaces(String image) {
        assertThat(registries.allows(image)).isTrue();
        assertThat(registries.allows(image + "@sha256:" + "a".repeat(64))).isTrue();
        assertThat(Registries.NONE.allows(image)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "torch",
                "team/torch",
                "hub.example/teammate/x",
                "hub.example/team/../other/x",
                "hub.example.other.example/team/x",
                "hub.example:444/team/x",
                "store:50001/x",
                "store:5000@other.example/x",
                "docker://hub.example/team/x",
                "dir:/hub.example/team/x",
                "hub.example/team/x --tls-verify=false",
                "hub.example/team/x\n"
            })
    void refusesAllOthers(String image) {
        assertThat(registries.allows(image)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "library", "https://hub.example", "hub.example/"})
    void refusesAPlaceThatIsNoHost(String place) {
        assertThatThrownBy(() -> new Registries(List.of(place), 1))
                .hasMessageContainingAll("imageRegistries", place);
    }
}
