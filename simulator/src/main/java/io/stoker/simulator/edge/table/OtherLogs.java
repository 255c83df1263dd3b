package io.stoker.simulator.edge.table;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Recognises logs of jobs that are no table with a header, and says how to make one of them.
public final class OtherLogs {
    private static final String PHILLY =
            """
            jq -r '["id","user","vc","state","submit","start","end","gpus"], (.[] | . as $j | .attempts | to_entries[] | .value as $a \
            | [$j.jobid, $j.user, $j.vc, $j.status, (if .key == 0 then $j.submitted_time else $a.start_time end), \
            $a.start_time, $a.end_time, ([$a.detail[].gpus[]] | length)]) | @csv' FILE\
            """;
    private static final String PBS =
            """
            awk -F'[; ]' 'BEGIN {h = "user,queue,qtime,etime,start,end,Resource_List.walltime,Resource_List.nodect,Resource_List.ngpus"; \
            n = split(h, k, ","); print "id," h} $3 == "E" {delete v; for (i = 5; i <= NF; i++) {split($i, p, "="); v[p[1]] = p[2]} \
            s = $4; for (i = 1; i <= n; i++) s = s "," v[k[i]]; print s}' FILE\
            """;
    private static final String PAI =
            "echo job_name,task_name,inst_num,status,start_time,end_time,plan_cpu,plan_mem,plan_gpu,gpu_type | cat - FILE";
    private static final String LSF =
            """
            bjobs -a -u all -o "jobid user stat queue submit_time start_time run_time runtimelimit nexec_host gpu_num delimiter='|'"\
            """;

    private OtherLogs() {}

    /// {@return what to do with a file that begins with these lines}
    public static Optional<String> remedy(List<String> head) {
        String text = String.join("\n", head).stripLeading();
        if (begins(text, "(?s)\\[\\s*\\{.*\"attempts\"")) {
            return command("Philly's log, in which each attempt is a job", PHILLY);
        }
        if (begins(text, "(\\[\\s*)?\\{\\s*\"")) {
            return Optional.of(
                    "it looks like JSON: write it as CSV with a header such as id,user,submit,start,end,gpus");
        }
        if (begins(text, "[\\d/]{10} [\\d:]{8};[A-Z];[^;\n]*;(\\w+=|floating license)")) {
            return command("an accounting log of PBS", PBS);
        }
        if (begins(text, "\\w+,\\w+,[\\d.]+,(Terminated|Failed|Running|Waiting),")) {
            return command("Alibaba PAI's tasks", PAI);
        }
        return begins(text, "\"JOB_FINISH\" |JOBID +USER +STAT ")
                ? command("jobs of LSF", LSF)
                : Optional.empty();
    }

    private static boolean begins(String text, String pattern) {
        return Pattern.compile(pattern).matcher(text).lookingAt();
    }

    private static Optional<String> command(String what, String command) {
        return Optional.of(
                "it looks like %s: make a table with `%s > jobs.csv`".formatted(what, command));
    }
}
