package io.stoker.spec.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.LaunchRules;
import io.stoker.model.Workload;
import io.stoker.model.feature.RoleJobs;
import io.stoker.model.feature.SetupCommand;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleFieldsTest {
    private static final String JOB =
            """
            env: {A: job, B: job}
            privateEnv: [B]
            image: base
            checkpoint: {signal: USR1}
            roles:
              - {name: server, workers: 2, gpus: 1, run: serve, setup: fetch, image: engine, ports: [http], env: {B: own}}
              - {name: trainer, workers: 2, gpus: 4, run: [train], launcher: ranks, primary: true}
            """;

    private static JobSpec read(String text, List<FileProblem> problems) throws MalformedException {
        return JobFile.read(Trees.read(text, Format.YAML), new JobFile.Defaults(0, "ada"), problems)
                .spec();
    }

    private static JobSpec read(String text) throws MalformedException {
        var problems = new ArrayList<FileProblem>();
        JobSpec job = read(text, problems);
        assertThat(problems).isEmpty();
        return job;
    }

    @Test
    void aRoleReplacesOnlyWhatItNames() throws MalformedException {
        JobSpec job = read(JOB);

        JobSpec server = RoleJobs.each(job).getFirst();
        JobSpec trainer = RoleJobs.each(job).getLast();
        assertThat(server.workload()).isEqualTo(new Workload.Script("serve"));
        assertThat(server.launch().image()).isEqualTo("engine");
        assertThat(server.environment())
                .containsOnly(
                        Map.entry("A", "job"),
                        Map.entry("B", "own"),
                        Map.entry(SetupCommand.VARIABLE, "fetch"));
        assertThat(server.stop().savesOnNotice()).isFalse();
        assertThat(trainer.launch())
                .isEqualTo(new LaunchRules(LaunchRules.Launcher.RANKS, 4, "base"));
        assertThat(trainer.environment())
                .containsOnly(Map.entry("A", "job"), Map.entry("B", "job"));
        assertThat(trainer.stop().savesOnNotice()).isTrue();
        assertThat(job.privateVariables().names()).containsOnly("B", "role:server:B");
    }

    @Test
    void rolesThatDifferOnlyInNeedsHaveNoPrograms() throws MalformedException {
        assertThat(
                        read("{run: x, ports: [web], roles: [{name: a b}, {name: c, gpus: 1}]}")
                                .programs())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    run: serve | primary: true | 1
                    run: serve | primary: false | 0
                    run: serve, retries: 2 | primary: false | 1
                    run: torchrun serve.py | primary: true | 4
                    run: serve, retries: {group: 2} | primary: true | 2
                    run: serve, retries: {scope: gang} | primary: true | 0
                    run: serve, primary: true, retries: 2 | primary: true | 0
                    run: serve, primary: true, retries: {scope: worker} | primary: true | 4
                    ports: [http] | primary: true | 0
                    """)
    void workersThatRestartTogether(String own, String other, int group) throws MalformedException {
        JobSpec job =
                read(
                        "{run: x, roles: [{name: a, workers: 4, %s}, {name: b, %s}]}"
                                .formatted(own, other));

        assertThat(job.programs().getFirst().group()).isEqualTo(group);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    roles: [{name: a, run: x}, {name: b}] | /run | expected what the job runs
                    run: y, roles: [{name: a, run: x}] | /run | has no effect
                    workload: sleep, roles: [{name: a, run: x}, {name: b}] | /workload | built-in
                    roles: [{name: a-b, run: x}, {name: A_B, run: x}] | /roles/1/name | of its own
                    roles: [{name: a, run: x, launcher: batch}] | /roles/0/launcher | in a role
                    roles: [{name: a, run: x, launcher: mpi}] | /roles/0/launcher | in a role
                    run: x, roles: [{name: a, launcher: ranks}] | /roles/0/run | launcher starts
                    roles: [{name: a, run: x, env: {STOKER_UPLOAD: u}}] | /roles/0/env | reserved
                    roles: [{name: a, run: x, retries: {group: 2}}] | /roles/0/retries/group | divisor
                    roles: [{name: a, run: x, workers: 1025, ports: [p]}] | /roles | at most 1024
                    topology: {exclusive: node}, roles: [{name: a, run: x, retries: {scope: worker}}] | /roles/0/retries | scope gang
                    """)
    void refuses(String keys, String pointer, String message) throws MalformedException {
        var problems = new ArrayList<FileProblem>();

        read("{" + keys + "}", problems);

        assertThat(problems)
                .singleElement()
                .satisfies(one -> {
                    assertThat(one.pointer()).isEqualTo(pointer);
                    assertThat(one.message()).contains(message);
                });
    }
}
