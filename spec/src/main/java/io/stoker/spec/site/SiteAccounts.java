package io.stoker.spec.site;

import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.spec.site.Finding.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The accounts, users and QOS of `sacctmgr`'s dump.
final class SiteAccounts {
    private static final String ROOT = "root";

    /// A user in an account.
    ///
    /// @param accounts that account and those above it
    record Association(String user, List<String> accounts, Set<String> qos) {
        boolean isIn(List<String> names) {
            return accounts.stream().anyMatch(names::contains);
        }
    }

    /// @param qos those that its users may name
    /// @param members its users; in parentheses where it is not their default
    private record Account(String path, SiteLine line, Set<String> qos, Set<String> members) {}

    private final Map<String, Account> accounts = new LinkedHashMap<>();
    private final Map<String, SiteLine> qosLines = new TreeMap<>();
    private final Set<String> qosNames = new TreeSet<>(Set.of("normal"));
    private final List<Association> associations = new ArrayList<>();
    private final SitePolicy policy;

    SiteAccounts(List<SiteLine> lines, SitePolicy policy) {
        this.policy = policy;
        accounts.put(ROOT, new Account("", new SiteLine(""), Set.of("normal"), new TreeSet<>()));
        Account parent = root();
        for (SiteLine line : lines) {
            line.take("Description");
            line.take("Organization");
            if (!policy.enforcesLimits()) {
                line.takeAll("(Grp|Max|Min).*");
            }
            if (line.is("QOS")) {
                String name = name(line, "QOS").toLowerCase(Locale.ROOT);
                qosNames.add(name);
                qosLines.merge(name, line, (earlier, later) -> earlier.below(later));
            } else if (line.is("Cluster")) {
                line.take("Cluster");
                line.take("Fairshare");
                parent = new Account("", line, qos(line, root().qos()), new TreeSet<>());
                accounts.put(ROOT, parent);
            } else if (line.is("Parent")) {
                parent =
                        Optional.ofNullable(accounts.get(name(line, "Parent")))
                                .orElseThrow(() ->
                                        line.wrong("an account of an earlier line", "Parent"));
            } else if (line.is("Account")) {
                String name = name(line, "Account");
                String path = parent.path().isEmpty() ? name : parent.path() + "/" + name;
                accounts.put(
                        name, new Account(path, line, qos(line, parent.qos()), new TreeSet<>()));
            } else {
                user(line, parent);
            }
        }
    }

    private Account root() {
        return Optional.ofNullable(accounts.get(ROOT)).orElseThrow();
    }

    static String name(SiteLine line, String key) {
        return line.take(key)
                .filter(name -> name.matches("\\w[\\w.@+-]{0,63}"))
                .orElseThrow(() -> line.wrong("a name of up to 64 letters, digits and _.@+-", key));
    }

    /// A list with `+` or `-` changes the inherited one, and any other replaces it.
    private static Set<String> qos(SiteLine line, Set<String> inherited) {
        List<String> words = line.words("QOS");
        Set<String> all =
                new TreeSet<>(
                        words.stream().allMatch(word -> word.matches("[+-].*"))
                                ? inherited
                                : Set.of());
        for (String word : words) {
            if (word.startsWith("-")) {
                all.remove(word.substring(1));
            } else if (word.matches("\\+?\\w[\\w.@+-]{0,63}")) {
                all.add(word.replaceFirst("^\\+", ""));
            }
        }
        return all;
    }

    private void user(SiteLine line, Account account) {
        String name = name(line, "User");
        boolean usual =
                line.take("DefaultAccount")
                        .map(accounts::get)
                        .map(account::equals)
                        .orElse(line.take("DefaultAccount").isEmpty());
        account.members().add(usual ? name : QueueAdmission.secondary(name));
        Set<String> qos = qos(line, account.qos());
        qosNames.addAll(qos);
        associations.add(
                new Association(
                        name,
                        List.of((ROOT + "/" + account.path()).toLowerCase(Locale.ROOT).split("/")),
                        qos));
        if (!line.take("Fairshare").orElse("1").matches("1|parent|2147483647")) {
            line.note(
                    Kind.ORDER, "left out: the users of an account have equal shares", "Fairshare");
        }
    }

    Set<String> users(Predicate<Association> test) {
        return associations.stream()
                .filter(test)
                .map(Association::user)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Set<String> qosNames() {
        return qosNames;
    }

    boolean isEmpty() {
        return accounts.size() == 1 && associations.isEmpty();
    }

    Optional<SiteLine> qosLine(String name) {
        return Optional.ofNullable(qosLines.get(name));
    }

    /// Adds a queue for each account. One that has the name of a partition goes below `accounts`.
    void addTo(Map<String, SiteQueue> queues, List<Finding> notes) {
        Set<String> taken = new TreeSet<>(queues.keySet());
        taken.add("qos");
        for (Account account : accounts.values()) {
            if (!account.path().isEmpty()) {
                queues.put(
                        (taken.contains(account.path().split("/")[0])
                                        ? JobQueues.ACCOUNT_PREFIX
                                        : "")
                                + account.path(),
                        queue(account));
            }
        }
        if (accounts.size() > 1) {
            notes.add(
                    Finding.of(
                            Kind.ACCESS,
                            "accounts",
                            "a job file whose `queue` is an account follows no partition or QOS, as batch scripts do; an unknown --account only labels a job"));
        }
        if (!policy.enforcesLimits() && !(isEmpty() && qosLines.isEmpty())) {
            notes.add(
                    Finding.of(
                            Kind.LIMIT,
                            "slurm.conf",
                            "the limits of accounts and QOS are left out, because AccountingStorageEnforce lacks `limits` and Slurm ignores them too"));
        }
    }

    private SiteQueue queue(Account account) {
        var queue = new SiteQueue();
        queue.members(account.members(), account.line(), "Account");
        queue.weight(account.line());
        if (policy.enforcesLimits()) {
            List<SiteLine> lines = new ArrayList<>(List.of(root().line()));
            for (String name : account.path().split("/")) {
                Optional.ofNullable(accounts.get(name))
                        .ifPresent(above -> lines.addFirst(above.line()));
            }
            queue.inheritedLimits(lines);
            if (account.path().contains("/")) {
                queue.keepOwnMaxima();
            }
            boolean parent =
                    accounts.values().stream()
                            .anyMatch(other -> other.path().startsWith(account.path() + "/"));
            queue.limitsOfAccount(account.line(), parent);
            if (queue.has("--quota") && policy.preempts()) {
                account.line()
                        .note(
                                Kind.ORDER,
                                "it is a quota, so other accounts do not preempt the jobs below it",
                                "GrpTRES");
            }
        }
        return queue;
    }
}
