package io.stoker.agent.launch;

import io.stoker.spec.sbatch.ShellFunctions;
import io.stoker.spec.text.Umask;
import java.util.Map;

/// Gives a program the umask and the exported functions of the shell that called `sbatch` or
/// `srun`. Both fragments belong behind the change to the job's user.
public final class CallerShell {

    /// The functions stay in a variable, because everybody can read arguments. In POSIX mode bash
    /// starts without reading `BASH_ENV`, which is for the program.
    private static final ShellFragment FUNCTIONS =
            ShellFragment.preparing(
                    "functions",
                    """
                    _bash=/bin/bash; [ -x $_bash ] || _bash=$(command -v bash)
                    [ -z "$_bash" ] || set -- "$_bash" --posix --norc -c 'set +o posix; shopt -s extglob
                    eval "$STOKER_FUNCTIONS"; builtin exec -- "$@"' stoker-functions "$@"
                    """);

    private CallerShell() {}

    /// No `sh` may run between this and the program: dash drops exported functions.
    public static WorkerCommand withFunctions(
            WorkerCommand command, Map<String, String> variables) {
        return variables.containsKey(ShellFunctions.VARIABLE) ? command.after(FUNCTIONS) : command;
    }

    /// The owner keeps its rights, which the wrappers need for their pipes. Without the variable, a
    /// later `srun` passes on the umask that its caller has then.
    public static WorkerCommand withUmask(WorkerCommand command, Map<String, String> variables) {
        return Umask.in(variables)
                .map(digits -> Integer.toOctalString(Integer.parseInt(digits, 8) % 64))
                .map(digits ->
                        command.after(
                                ShellFragment.preparing(
                                        "umask",
                                        "umask \"0$1\"; shift; unset SLURM_UMASK\n",
                                        digits)))
                .orElse(command);
    }
}
