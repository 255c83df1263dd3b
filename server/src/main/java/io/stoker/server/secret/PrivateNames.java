package io.stoker.server.secret;

import io.stoker.model.JobSpec;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.gang.RolePrograms;
import io.stoker.spec.sbatch.OptionVariables;
import io.stoker.spec.sbatch.ShellFunctions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Decides which variables of a submitted job are private: those that `privateEnv` names, and any
/// other that looks like a credential. A wrong guess only hides a value from the API.
public final class PrivateNames {

    /// Signs the requests to a job's webhook.
    public static final String WEBHOOK_KEY = "STOKER_WEBHOOK_KEY";

    /// The options of `sbatch` that the controller reads or changes later.
    private static final Pattern SLURM_OPTION =
            Pattern.compile("SLURM_(NTASKS|NPROCS|CPUS_PER_|MEM_PER_|GPUS|JOB_|SUBMIT_).*");

    private static final Pattern PASSWORD_NAME =
            Pattern.compile(
                    "(?i)SECRET|PASSWORD|PASSWD|PASSPHRASE|CREDENTIAL|(^|_)(PWD|PW|PASS|PIN)(_|$)");

    private static final Pattern KEY_NAME =
            Pattern.compile(
                    "(?i)(TOKEN|KEY)S?\\d*(_|$)"
                            + "|(^|_)(PAT|AUTH|AUTHORIZATION|BEARER|COOKIES?|CREDS?|JWT|SAS|DSN|WEBHOOK|CONNECTION_?STRING)(_|$)");

    /// Tokens of language models are no keys: `EOS_TOKEN`, `MAX_TOKENS=4096`.
    private static final Pattern TEXT_TOKEN =
            Pattern.compile(
                    "(?i)(^|_)(BOS|EOS|EOT|PAD|UNK|SEP|CLS|MASK|STOP|SPECIAL)_TOKENS?(_|$)");

    private static final Pattern SETTING =
            Pattern.compile("(?i)\\d{1,15}(\\.\\d{1,6})?(e\\d{1,2}|[kmbt])?|true|false");

    private static final Pattern CREDENTIAL_VALUE =
            Pattern.compile(
                    String.join(
                            "|",
                            // A URL or a database's address with a user.
                            "://([^/@\\s]{1,4096}+|[^/:@\\s]{0,256}+:[^:@\\s]{1,256}+)@|:[^:/@\\s]{1,256}+@tcp\\(",
                            // A query, a connection string, options, headers or JSON.
                            "(?i:(password|passwd|pwd|secret|token|key|sig|signature|authorization)[\"']?\\s?[=:]\\s?[^\\s,;&])",
                            "(?i:--(password|token|api-key) |bearer \\S{8})",
                            "PRIVATE KEY( BLOCK)?-----|hooks\\.slack\\.com/|/api/webhooks/",
                            // The prefixes that issuers give their tokens.
                            "(?<![\\w-])(sk[-_]|gh[pousr]_|github_pat_|glpat-|hf_|xox[a-z]-|nvapi-|pypi-|npm_|stoker_|ya29\\.|AKIA|ASIA|AIza|eyJ)[\\w-]{8}"));

    private PrivateNames() {}

    /// {@return the variables that the job's environment still holds, and that must leave it}
    public static List<String> of(JobSpec job) {
        Map<String, String> named = job.privateVariables().encrypted();
        // A client before 0.6.0 does not say which variables a script has inherited.
        boolean all = named.isEmpty() && job.environment().containsKey(OptionVariables.SUBMIT_DIR);
        return job.environment().entrySet().stream()
                .filter(one ->
                        (all
                                        || named.containsKey(one.getKey())
                                        || looksLikeCredential(
                                                RolePrograms.plainName(one.getKey()),
                                                one.getValue()))
                                && !isReadByController(one.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    public static boolean isReadByController(String stored) {
        String name = RolePrograms.plainName(stored);
        return name.startsWith(JobSpec.SECRET)
                || SLURM_OPTION.matcher(name).matches()
                || ReservedNames.setter(name).isPresent()
                        && !name.equals(WEBHOOK_KEY)
                        && !name.equals(ShellFunctions.VARIABLE);
    }

    public static boolean looksLikeCredential(String name, String value) {
        return !value.isEmpty()
                && (PASSWORD_NAME.matcher(name).find()
                        || KEY_NAME.matcher(name).find()
                                && !TEXT_TOKEN.matcher(name).find()
                                && !SETTING.matcher(value).matches()
                        || CREDENTIAL_VALUE.matcher(value).find());
    }
}
