package io.stoker.agent.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.account.UserFiles;
import io.stoker.spec.sbatch.Misuse;
import io.stoker.spec.sbatch.SrunOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which tasks an `srun` starts where, in a job of four nodes with two tasks each.
class SrunRequestTest {
    private static final List<String> HOSTS = List.of("n1", "n2", "n3", "n4");

    private static SrunRequest parse(String line) throws Misuse {
        return parse(line, Map.of("SLURM_JOB_ID", "7", "SLURM_GPUS_ON_NODE", "4"));
    }

    private static SrunRequest parse(String line, Map<String, String> script) throws Misuse {
        return SrunRequest.of(SrunOptions.parse(List.of(line.split(" ")), false), HOSTS, 2, script);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hostname                          | {0=[0, 1], 1=[2, 3], 2=[4, 5], 3=[6, 7]}",
                "-n1 hostname                      | {0=[0]}",
                "--ntasks 3 hostname               | {0=[0], 1=[1], 2=[2]}",
                "-n6 hostname                      | {0=[0, 1], 1=[2, 3], 2=[4], 3=[5]}",
                "-N 2 hostname                     | {0=[0, 1], 1=[2, 3]}",
                "--nodes=2-4 -n 2 hostname         | {0=[0], 1=[1]}",
                "--ntasks-per-node=1 hostname      | {0=[0], 1=[1], 2=[2], 3=[3]}",
                "-N1 -n1 -w n3 hostname            | {2=[0]}",
                "-w n[2,4] -n 2 hostname           | {1=[0], 3=[1]}",
                "-r 2 -n 2 hostname                | {2=[0], 3=[1]}",
                "-x n1 -N1 -n1 hostname            | {1=[0]}",
                "-N8 -n2 hostname | {0=[0], 1=[1]}",
                "-m arbitrary -w n3,n1,n3,n[1-2] x | {0=[1, 3], 1=[4], 2=[0, 2]}",
                "-m arbitrary -n2 -w n3,n3,n1 x | {2=[0, 1]}",
                "-w n2,n2,n3,n3 -n4 x | {1=[0, 1], 2=[2, 3]}",
                "--auto-resume=1 -n1 x | {0=[0]}",
                "-N2-3 hostname | {0=[0, 1], 1=[2, 3], 2=[4, 5]}",
                "-N2 -n6 -m plane=2 hostname | {0=[0, 1, 4], 1=[2, 3, 5]}",
                "-N2 -m cyclic hostname            | {0=[0, 2], 1=[1, 3]}",
                "-N1 --tasks-per-node=3 hostname   | {0=[0, 1, 2]}",
                "-N1 --ntasks-per-gpu=1 hostname   | {0=[0, 1, 2, 3]}",
                "-n4 --jobid 7 --lab -n1 hostname  | {0=[0]}",
                "-lN1 hostname -n 5                | {0=[0, 1]}",
            })
    void putsTasksWhereSlurmWould(String line, String tasks) throws Misuse {
        assertThat(parse(line.strip()).tasks().toString()).isEqualTo(tasks);
    }

    @Test
    void readsAHostFileOnce(@TempDir Path folder) throws Exception {
        HostFiles files =
                new HostFiles(UserFiles.AGENT, Path.of("/proc/self/root"), folder, folder);
        Map<String, String> script = Map.of("SLURM_HOSTFILE", "ranks");
        SrunOptions line = SrunOptions.parse(List.of("-m", "arbitrary", "x"), false);
        assertThatThrownBy(() -> files.expand(line, script))
                .hasMessageContaining("cannot read 'ranks'");

        Files.writeString(folder.resolve("ranks"), "n2 # first\n\nn[1-2]\n");
        assertThat(files.expand(line, script).text("nodelist")).contains("n2,n[1-2]");

        Files.writeString(folder.resolve("ranks"), "n4\n");
        assertThat(files.expand(line, script).text("nodelist")).contains("n2,n[1-2]");
        SrunOptions other = SrunOptions.parse(List.of("-x", "./ranks", "x"), false);
        assertThat(files.expand(other, script).options()).isEqualTo(Map.of("exclude", "n4"));
    }

    @Test
    void keepsTheProgramsOwnOptions() throws Misuse {
        SrunRequest request = parse("-u --mpi=none --cpu-bind=cores python -u t.py --nodes=9");

        assertThat(request.argv()).containsExactly("python", "-u", "t.py", "--nodes=9");
        assertThat(parse("cut -d : -f1").argv()).containsExactly("cut", "-d", ":", "-f1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--gpus-per-task=1 x         | 1 | 2",
                "--gpus-per-node=4 x         | 0 | 4",
                "--gres=gpu:h100:2 x         | 0 | 2",
                "-n1 --gpus=1 x              | 0 | 1",
                "-G 8 x                      | 0 | 2",
                "--gres=gpu:2,craynetwork:0 x | 0 | 2",
                "--gres=mps:25 x | 0 | 0",
                "--tres-per-task=cpu=2,gres/gpu:a100=2 x | 2 | 4",
                "--gres=gpu x                | 0 | 1",
                "--gpus-per-task=a100:2 x    | 2 | 4",
                "x                           | 0 | 0",
            })
    void knowsWhichGpusBelongToTheStepAlone(String line, int perTask, int onFirst) throws Misuse {
        SrunRequest request = parse(line.strip());

        assertThat(request.gpus().perTask()).isEqualTo(perTask);
        assertThat(request.gpusOn(0)).isEqualTo(onFirst);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x                              | [4] [5]",
                "--gpu-bind=none x              | [4, 5, 6, 7] [4, 5, 6, 7]",
                "--gpu-bind=closest x           | [4] [5]",
                "--gres=gpu:4 x                 | [4, 5, 6, 7] [4, 5, 6, 7]",
                "--gres=craynetwork:0 x | [4] [5]",
                "--tres-bind=gres/gpu:single:2 x | [4] [4]",
                "--gres=none x                  | [] []",
                "--gpus-per-task=2 x            | [4, 5] [6, 7]",
                "--ntasks-per-gpu=2 x           | [4] [4]",
                "--gpu-bind=verbose,single:1 x  | [4] [5]",
                "--gpu-bind=map_gpu:3,1 x       | [7] [5]",
                "--gpu-bind=mask_gpu:0x5*2,1 x  | [4, 6] [4, 6]",
            })
    void bindsTasksAsTheJobSaysUnlessTheStepSaysOtherwise(String line, String seen) throws Misuse {
        String binding = parse(line.strip(), Map.of("SLURM_GPUS_PER_TASK", "1")).gpus().binding();
        List<String> all = List.of("4", "5", "6", "7");

        assertThat(GpuBinding.devices(binding, 0, all) + " " + GpuBinding.devices(binding, 1, all))
                .isEqualTo(seen);
    }

    @Test
    void startsAsManyTasksAsTheJobAskedFor() throws Misuse {
        assertThat(parse("x", Map.of("SLURM_NTASKS", "5")).taskCount()).isEqualTo(5);
    }

    @Test
    void endsTogetherOnlyWhenAsked() throws Misuse {
        assertThat(parse("x").endsTogether()).isFalse();
        assertThat(parse("-K x").endsTogether()).isTrue();
        assertThat(parse("--kill-on-bad-exit=1 x").endsTogether()).isTrue();
        assertThat(parse("-K0 x").endsTogether()).isFalse();
        assertThat(parse("x", Map.of("SLURM_KILL_BAD_EXIT", "1")).endsTogether()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-n 2             | No command given",
                "-N 5 x           | Only allocated 4 nodes asked for 5",
                "-x n[1-4] x      | Only allocated 0 nodes asked for 1",
                "-n 9999999 x     | expected at most 1024 tasks on each node",
                "-w n9 x          | n9 is no node of this job; its nodes are n[1-4]",
                "--pty bash       | --pty: not supported",
                "-Y x | unrecognized option '-Y'",
                "-M other x | --clusters=other: not supported",
                "-n1 a : -n2 b | between programs: not supported",
                "-m arbitrary x | expected a node for each task",
                "-m arbitrary -n3 -w n1,n2 x | found 2 for 3 tasks",
                "-m arbitrary -w n1,n9 x | n9 is no node of this job",
                "--tres-per-task=license/a=1 x | such as cpu=4,gres/gpu=1",
                "-m round x | --distribution: expected block",
                "--gres=nvme:2 x | --gres: expected gpu:N or none",
                "--open-mode=keep x | --open-mode: expected append",
                "--nta=2 x        | did you mean --ntasks or --ntasks-per-node",
                "--mpi=pmi3 x     | --mpi=pmi3: not supported; use pmix, pmi2",
                "--jobid=8 x      | --jobid: expected this job's number 7, found '8'",
                "--gpu-bind=odd x | --gpu-bind: expected none, closest",
                "-t soon x        | --time: expected minutes",
                "-n many x        | --ntasks: expected a whole number from 1 up, found 'many'",
                "--ntasks         | --ntasks: expected a value",
                "--label=1 x      | --label: expected no value",
                "--gpus=all x     | --gpus: expected a number of GPUs such as 4 or gpu:4",
            })
    void saysWhatItCannotDo(String line, String message) {
        assertThatThrownBy(() -> parse(line.strip()))
                .isInstanceOf(Misuse.class)
                .hasMessageContaining(message);
    }

    @Test
    void variablesGiveOptionsThatTheLineDoesNot() throws Misuse {
        SrunRequest request =
                parse(
                        "-o mine x",
                        Map.of(
                                "SLURM_LABELIO",
                                "",
                                "SLURM_OVERLAP",
                                "0",
                                "SLURM_STDOUTMODE",
                                "out",
                                "SLURM_STDERRMODE",
                                "err",
                                "SLURM_EXPORT_ENV",
                                "NONE",
                                "SRUN_EXPORT_ENV",
                                "ALL"));

        assertThat(request.label()).isTrue();
        assertThat(request.gpus().overlap()).isFalse();
        assertThat(request.files()).isEqualTo(new SrunRequest.Streams("", "mine", "err", false));
        assertThat(request.export()).isEqualTo("ALL");
    }
}
