package io.stoker.spec.sbatch;

import io.stoker.model.feature.JobFeature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The options of one `srun`.
///
/// @param options values by long name; of a repeated option, the last one
/// @param argv the program and its arguments
public record SrunOptions(Map<String, String> options, List<String> argv) {

    /// The release of Slurm whose output is imitated. Tools choose their options by it.
    public static final String RELEASE = "24.05.0";

    public static final String VERSION_LINE = "slurm " + RELEASE + "\n";

    /// Set in a job that was submitted leniently: its steps leave out what would be refused.
    public static final String LENIENT = JobFeature.LENIENT_SRUN.reservedNames().getFirst();

    /// The value of `STOKER_RELAY_STEPS` in a job whose script is one `srun`.
    public static final String ONLY_STEP = "srun";

    private static final String NO_IMAGES = "name the image with `--container-image`";

    /// Options with a meaning here, as letter, colon and name; `=` needs a value, `?` may have one.
    private static final String USED =
            """
            n:ntasks= N:nodes= :ntasks-per-node= :ntasks-per-gpu= c:cpus-per-task= :gpus-per-task=
            G:gpus= :gpus-per-node= :gres= :gpu-bind= :overlap w:nodelist= x:exclude= r:relative=
            l:label u:unbuffered K:kill-on-bad-exit? :export= D:chdir= i:input= o:output= e:error=
            :open-mode= :tres-bind= m:distribution= t:time= :jobid= :mpi= :external-launcher V:version h:help :usage
            F:nodefile= :tres-per-task=
            :mem= :mem-per-cpu= :mem-per-gpu= :cpus-per-gpu= :exact :exclusive? :whole O:overcommit I:immediate? :multi-prog
            :container-image= :container-mounts= :container-name= :container-workdir=
            :container-env= :container-save= :container-mount-home :no-container-mount-home
            :container-remap-root :no-container-remap-root :container-entrypoint
            :no-container-entrypoint :container-entrypoint-log :container-writable :container-readonly
            """;

    /// Options that ask for what holds anyway, or that only count when a job is made.
    private static final String WITHOUT_EFFECT =
            """
            J:job-name= :cpu-bind= :mem-bind= :accel-bind=
            p:partition= A:account= q:qos= :comment= :hint=
            :ntasks-per-core= :ntasks-per-socket= :threads-per-core= :cores-per-socket=
            :sockets-per-node= B:extra-node-info= :gres-flags= :network= :propagate? W:wait=
            C:constraint= L:licenses= :reservation= Q:quiet v:verbose
            s:oversubscribe k:no-kill? X:disable-status E:preserve-env :slurmd-debug=
            :cpu-freq= :resv-ports? :mincpus= :tmp= :gpu-freq= :priority= :nice? :use-min-nodes
            :signal= :acctg-freq= b:begin= :deadline= d:dependency= H:hold :mail-type=
            :mail-user= :msg-timeout= :profile= :quit-on-interrupt :spread-job :switches=
            :contiguous S:core-spec= :thread-spec= T:threads= :time-min= :wckey= :prefer= :segment=
            :oom-kill-step? :wait-for-children :mcs-label= :extra= :power= :reboot :delay-boot=
            :spread-segments :consolidate-segments :stepmgr :bb= :bbf= :cluster-constraint=
            :auto-resume=
            """;

    /// Options that cannot be honoured, by the remedy.
    private static final Map<String, String> REFUSED =
            Map.of(
                    ":container= :container-id= :environment=",
                    NO_IMAGES,
                    ":pty? :x11?",
                    "steps have no terminal and no display; `stoker exec JOB --rank N` opens a shell on a node of the job",
                    ":het-group= :pack-group=",
                    SrunOptions.UNLIKE_PARTS,
                    ":prolog= :epilog= :task-prolog= :task-epilog=",
                    "run it in the script or in the task",
                    ":bcast? :bcast-exclude= :send-libs? :compress?",
                    "copy the program with `sbcast`",
                    ":gpus-per-socket=",
                    "use `--gpus-per-node` or `--gpus-per-task`",
                    "M:clusters= Z:no-allocate :uid= :gid=",
                    "a step runs in its own job, for the user of that job",
                    ":test-only",
                    "`stoker estimate` says when a job would start");

    /// Ignored options that a script may rely on, with what happens instead.
    private static final Map<String, String> NOTED =
            Map.of(
                    "wait",
                    "the other tasks go on when one ends; `--kill-on-bad-exit` ends them when one fails",
                    "signal",
                    "only the `--signal` of the job is sent; set it in an #SBATCH line",
                    "auto-resume",
                    "a lost node starts the whole script again",
                    "preserve-env",
                    "tasks get the step's SLURM_NTASKS and SLURM_NNODES");

    private static final Pattern SIZE =
            Pattern.compile("-[nNcG]\\d*|--(ntasks|nodes|cpus|gpus|gres|mem|het-group).*");
    private static final String UNLIKE_PARTS = "for a heterogeneous job, use `roles` in a job file";

    private static final List<SbatchOption> KNOWN = known();

    private static List<SbatchOption> known() {
        List<SbatchOption> all = new ArrayList<>();
        add(all, USED, Fate.MAPPED, "");
        add(all, WITHOUT_EFFECT, Fate.IGNORED, "");
        new TreeMap<>(REFUSED).forEach((names, why) -> add(all, names, Fate.REFUSED, why));
        return List.copyOf(all);
    }

    private static void add(List<SbatchOption> all, String names, Fate fate, String why) {
        all.addAll(CommandLine.known(names, fate, why));
    }

    /// {@return the options of a command line}
    ///
    /// @param lenient whether options that cannot be honoured are left out
    /// @throws Misuse for an unknown or refused option
    public static SrunOptions parse(List<String> words, boolean lenient) throws Misuse {
        OptionWords.Read read = read(Word.of(words, "command line"));
        if (!read.unknown().isEmpty()) {
            OptionWords.Unknown unknown = read.unknown().getFirst();
            throw new Misuse(
                    "unrecognized option '%s'%s".formatted(unknown.word().text(), unknown.hint()));
        }
        Map<String, String> options = new LinkedHashMap<>();
        for (GivenOption given : read.given()) {
            Optional<String> refusal = refusal(given);
            if (given.option().name().equals("tres-per-task")) {
                for (GivenOption one : Translation.perTask(given)) {
                    options.put(one.option().name(), one.value());
                }
            } else if (refusal.isEmpty()) {
                String name = given.option().name();
                options.merge(name, given.value(), (a, b) -> ContainerOptions.repeated(name, a, b));
            } else if (!lenient) {
                throw new Misuse(given.text() + ": not supported; " + refusal.get());
            }
        }
        List<String> argv = read.rest().stream().map(Word::text).toList();
        // A colon before anything but a size stays an argument, as in `cut -d : -f1`.
        int colon = argv.indexOf(":");
        if (colon >= 0
                && colon + 1 < argv.size()
                && SIZE.matcher(argv.get(colon + 1)).matches()
                && !lenient) {
            throw new Misuse("':' between programs: not supported; " + UNLIKE_PARTS);
        }
        return new SrunOptions(options, argv);
    }

    static OptionWords.Read read(List<Word> words) throws Misuse {
        return OptionWords.read(KNOWN, words, false);
    }

    /// {@return why an option cannot be honoured, and what to do; empty when it can}
    static Optional<String> refusal(GivenOption given) {
        if (given.option().name().equals("mpi")
                && !given.value().equals("list")
                && !MpiTypes.isKnown(given.value())) {
            return Optional.of("use " + MpiTypes.NAMES);
        }

        return Optional.of(given.option())
                .filter(option -> option.fate() == Fate.REFUSED)
                .map(SbatchOption::becomes);
    }

    /// {@return what happens instead of an ignored option; empty when a script would not notice}
    static Optional<String> ignored(GivenOption given) {
        return Optional.ofNullable(NOTED.get(given.option().name()))
                .filter(_ -> !given.value().equals("0"));
    }

    /// {@return what `--version` or `--help` prints}
    public String about() {
        if (has("version")) {
            return VERSION_LINE;
        }
        return KNOWN.stream()
                .filter(one -> one.fate() == Fate.MAPPED)
                .map(one -> "  " + one.usage() + "\n")
                .collect(
                        Collectors.joining(
                                "", "Usage: srun [OPTION...] PROGRAM [ARGUMENT...]\n", ""));
    }

    /// {@return an option's value, empty when it was not given}
    public Optional<String> text(String name) {
        return Optional.ofNullable(options.get(name));
    }

    /// {@return whether any of these options was given}
    public boolean has(String... names) {
        return Arrays.stream(names).anyMatch(options::containsKey);
    }

    /// {@return an option's value as a whole number; empty when it was not given}
    public Optional<Integer> whole(String name, int minimum) throws Misuse {
        Optional<String> text = text(name);
        if (text.isPresent()
                && (!text.get().matches("\\d{1,7}") || Integer.parseInt(text.get()) < minimum)) {
            throw new Misuse(
                    "--%s: expected a whole number from %d up, found '%s'"
                            .formatted(name, minimum, text.get()));
        }
        return text.map(Integer::valueOf);
    }

    /// {@return how long `--immediate` with this value waits}
    public static long immediateMillis(String seconds) throws Misuse {
        if (!seconds.matches("\\d{0,7}")) {
            throw new Misuse("--immediate: expected seconds, found '%s'".formatted(seconds));
        }
        return 1_000 * (seconds.isEmpty() ? 1 : Long.parseLong(seconds));
    }

    /// {@return the step's time limit in seconds, 0 for none}
    public long limitSeconds() throws Misuse {
        String text = text("time").orElse("0");
        return SlurmTimes.seconds(text)
                .orElseThrow(() ->
                        new Misuse(
                                "--time: expected %s, found '%s'"
                                        .formatted(SlurmTimes.SPAN, text)));
    }
}
