package io.stoker.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.RoleProgramBuilder;
import io.stoker.model.Workload;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.gang.RolePrograms;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HiddenRolesTest {
    @Test
    void aRolesProgramAndVariablesAreHidden() {
        JobSpec job =
                JobSpec.builder("rl")
                        .roles(List.of(new Role("server", 1, WorkerRequest.gpus(1))))
                        .programs(
                                List.of(
                                        RoleProgramBuilder.builder(Role.Program.OF_JOB)
                                                .run(
                                                        Optional.of(
                                                                new Workload.Script(
                                                                        "serve swordfish")))
                                                .primary(true)
                                                .build()))
                        .environment(
                                new TreeMap<>(
                                        Map.of(RolePrograms.variable("server", "A"), "swordfish")))
                        .build();

        JobSpec hidden = PrivateFields.hidden(job);

        assertThat(hidden.toString()).doesNotContain("swordfish");
        assertThat(hidden.programs().getFirst().primary()).isTrue();
    }
}
