package io.stoker.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.stoker.protocol.net.FreePorts;
import io.stoker.server.access.AccessConfig;
import io.stoker.server.access.IssuerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tokens of an identity provider at the door of the API.
class IssuerAccessTest {

    @Test
    void letsInWhomTheIssuerSignedForAndNobodyElse() throws Exception {
        ECKey own = key();
        HttpServer issuer =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()),
                        0);
        String url = "http://127.0.0.1:" + issuer.getAddress().getPort();
        serve(issuer, "/.well-known/openid-configuration", "{\"jwks_uri\":\"" + url + "/keys\"}");
        serve(issuer, "/keys", new JWKSet(own).toString());
        issuer.start();
        var grants = IssuerConfig.grants("vision=submitter:research");
        var config = new IssuerConfig(URI.create(url), "stoker", "sub", "groups", grants);
        try (Door door = new Door(AccessConfig.TOKENS.withIssuer(Optional.of(config)))) {
            JWTClaimsSet claims =
                    new JWTClaimsSet.Builder()
                            .issuer(url)
                            .audience("stoker")
                            .subject("ada")
                            .claim("groups", List.of("vision"))
                            .expirationTime(
                                    new Date(door.server.cluster.controller().now() + 3_600_000))
                            .build();
            String ada = signed(claims, own);

            JsonNode who = door.get(ada, "/api/v1/identity").json();
            assertThat(who.path("user").asText()).isEqualTo("ada");
            assertThat(who.path("role").asText()).isEqualTo("submitter");
            assertThat(who.at("/queues/0").asText()).isEqualTo("research");
            assertThat(door.get(ada, "/api/v1/backup").status()).isEqualTo(403);
            assertThat(door.get(signed(claims, key()), "/api/v1/identity").status()).isEqualTo(401);
        } finally {
            issuer.stop(0);
        }
    }

    private static ECKey key() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID("only").generate();
    }

    private static String signed(JWTClaimsSet claims, ECKey key) throws JOSEException {
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
        SignedJWT jwt = new SignedJWT(header, claims);
        jwt.sign(new ECDSASigner(key));
        return jwt.serialize();
    }

    private static void serve(HttpServer issuer, String path, String text) {
        issuer.createContext(
                path,
                exchange -> {
                    byte[] body = text.getBytes(UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
    }
}
