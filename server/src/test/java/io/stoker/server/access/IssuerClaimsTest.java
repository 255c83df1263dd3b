package io.stoker.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IssuerClaimsTest {
    private static final String ADA = "sub=1 email=ada@x.org email_verified=true";

    private static IssuerConfig config(String host, String claim, String domain, String grants) {
        return new IssuerConfig(
                URI.create("https://" + host),
                "stoker",
                claim,
                "groups",
                IssuerConfig.grants(grants),
                "client",
                "openid",
                "s3cret",
                domain);
    }

    private static Map<String, Object> values(String pairs) {
        return Stream.of(pairs.split(" "))
                .map(pair -> pair.split("="))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static IssuerClaims claims(String pairs) {
        return new IssuerClaims(config("id.x.org", "upn", "x.org", "lab=viewer"), values(pairs));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    id.x.org | upn | `` | upn=o'b@y.org email_verified=false | o_b@y.org
                    id.x.org | email | `` | email=a@y.org | a@y.org
                    id.x.org | email | `` | email=a@y.org email_verified=false | .*verified address.*
                    id.x.org | upn | `` | email=a@y.org | .*no claim upn.*
                    id.x.org | upn | x.org | upn=A@x.org tid=t | a
                    id.x.org | upn | x.org | upn=a@x.org tid=t email_verified=false | .*verified address.*
                    id.x.org | upn | x.org | upn=root email=a@x.org email_verified=true | a
                    id.x.org | upn | x.org | upn=@x.org tid=t | .*account of x.org.*
                    accounts.google.com | upn | x.org | email=a@x.org email_verified=true hd=x.org | a
                    accounts.google.com | upn | x.org | email=a@x.org email_verified=true | .*account of x.org.*
                    """)
    void namesAPerson(String host, String claim, String domain, String pairs, String expected) {
        String found;
        try {
            found = new IssuerClaims(config(host, claim, domain, "*=viewer"), values(pairs)).user();
        } catch (NotAllowedException refused) {
            found = refused.getMessage();
        }
        assertThat(found).matches(expected);
    }

    @Test
    void userInfoAddsOnlyMissingClaimsOfTheSamePerson() {
        Map<String, Object> userInfo = values(ADA + " groups=lab tid=t");

        assertThat(claims("sub=1").addedBy(userInfo))
                .containsOnlyKeys("email", "email_verified", "groups");
        assertThat(claims("sub=1 email=eve@x.org").addedBy(userInfo)).containsOnlyKeys("groups");
        assertThat(claims("sub=2").addedBy(userInfo)).isEmpty();
        assertThat(claims("groups=own").with(userInfo).groups()).containsExactly("own");
        assertThat(List.of(ADA + " groups=lab", ADA, "email=ada@x.org groups=lab"))
                .map(pairs -> claims(pairs).complete())
                .containsExactly(true, false, false);
    }

    @Test
    void missingGroupsMatterOnlyWhereAGrantNamesOne() {
        assertThat(claims(ADA).missingGroups().orElseThrow()).contains("no claim groups");
        assertThat(claims("hasgroups=true").missingGroups().orElseThrow()).contains("too many");
        assertThat(claims("groups=other").missingGroups()).isEmpty();
        assertThat(
                        new IssuerClaims(config("x.org", "upn", "", "*=viewer"), Map.of())
                                .missingGroups())
                .isEmpty();
    }

    @Test
    void theClientIsAnAudienceAndItsSecretIsNeverPrinted() {
        assertThat(claims(ADA).config().audiences()).containsExactly("stoker", "client");
        assertThat(claims(ADA).config().toString()).contains("client").doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource({
        "https://id.x.org, true",
        "http://localhost:1, true",
        "http://id.x.org, false",
        "ftp://localhost, false",
        "https:path, false"
    })
    void anIssuerNeedsHttpsUnlessItIsOnThisMachine(URI url, boolean accepted) {
        assertThat(IssuerConfig.isPrivate(url)).isEqualTo(accepted);
    }
}
