package io.stoker.trust;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX500NameUtil;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// The fields that differ between certificates, and the two X.509 profiles that a cluster signs.
///
/// @param subject the common name
record CertificateRequest(
        BigInteger serial, String subject, PublicKey key, Instant from, Instant until) {

    private static final int KEY_ID_BYTES = 20;

    /// {@return the self-signed certificate of an authority that signs members only}
    X509Certificate signAsAuthority(PrivateKey own) throws GeneralSecurityException, IOException {
        return signAsAuthority(key, own);
    }

    /// {@return an authority's certificate, signed by an authority of the same name}
    X509Certificate signAsAuthority(PublicKey issuer, PrivateKey issuerKey)
            throws GeneralSecurityException, IOException {
        return sign(
                builder(name(), issuer)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)),
                issuerKey);
    }

    static String commonName(X509Certificate certificate) {
        return JcaX500NameUtil.getSubject(certificate)
                .getRDNs(BCStyle.CN)[0]
                .getFirst()
                .getValue()
                .toString();
    }

    /// {@return a member's certificate, for both ends of a TLS connection}
    ///
    /// @param hosts host names and addresses at which the holder is reached
    X509Certificate signAsMember(
            Holder holder, List<String> hosts, X509Certificate issuer, PrivateKey issuerKey)
            throws GeneralSecurityException, IOException {
        GeneralName identity = new GeneralName(GeneralName.uniformResourceIdentifier, holder.uri());
        GeneralName[] names =
                Stream.concat(Stream.of(identity), hosts.stream().map(CertificateRequest::host))
                        .toArray(GeneralName[]::new);
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        return sign(
                builder(JcaX500NameUtil.getSubject(issuer), issuer.getPublicKey())
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                        .addExtension(
                                Extension.subjectAlternativeName, false, new GeneralNames(names)),
                issuerKey);
    }

    private X509v3CertificateBuilder builder(X500Name issuer, PublicKey issuerKey)
            throws GeneralSecurityException, IOException {
        return new JcaX509v3CertificateBuilder(
                        issuer, serial, Date.from(from), Date.from(until), name(), key)
                .addExtension(
                        Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(keyId(key)))
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        new AuthorityKeyIdentifier(keyId(issuerKey)));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey signer)
            throws GeneralSecurityException, IOException {
        try {
            var signature = new JcaContentSignerBuilder(Signatures.ALGORITHM).build(signer);
            return Certificates.decode("new certificate", builder.build(signature).getEncoded());
        } catch (OperatorCreationException unusable) {
            throw new GeneralSecurityException(unusable);
        }
    }

    /// Values are passed as ASN.1, because the builder would interpret `#` and `\` in a string.
    private X500Name name() {
        return new X500NameBuilder()
                .addRDN(BCStyle.O, new DERUTF8String("Stoker"))
                .addRDN(BCStyle.CN, new DERUTF8String(subject))
                .build();
    }

    private static GeneralName host(String host) {
        try {
            byte[] address = InetAddress.ofLiteral(host).getAddress();
            return new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
        } catch (IllegalArgumentException notAnAddress) {
            return new GeneralName(GeneralName.dNSName, host);
        }
    }

    /// Existing authorities carry this identifier, and new certificates must match it.
    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(
                MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), KEY_ID_BYTES);
    }
}
