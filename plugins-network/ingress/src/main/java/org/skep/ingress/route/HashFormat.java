package org.skep.ingress.route;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.Crypt;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.Md5Crypt;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** The supported hashes of htpasswd files. The patterns limit the cost of a hash to about a second. */
enum HashFormat {
    BCRYPT("\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}"),
    APR1("\\$apr1\\$[./A-Za-z0-9]{1,8}\\$[./A-Za-z0-9]{22}"),
    MD5_CRYPT("\\$1\\$[./A-Za-z0-9]{1,8}\\$[./A-Za-z0-9]{22}"),
    SHA256_CRYPT("\\$5\\$(rounds=[1-9][0-9]{3,5}\\$)?[./A-Za-z0-9]{1,16}\\$[./A-Za-z0-9]{43}"),
    SHA512_CRYPT("\\$6\\$(rounds=[1-9][0-9]{3,5}\\$)?[./A-Za-z0-9]{1,16}\\$[./A-Za-z0-9]{86}"),
    DES("[./A-Za-z0-9]{12}[.26AEIMQUYcgkosw]"),
    SHA1("\\{SHA}[+/A-Za-z0-9]{27}="),
    SALTED_SHA1("\\{SSHA}([+/A-Za-z0-9]{4}){7,20}([+/A-Za-z0-9]{2}==|[+/A-Za-z0-9]{3}=)?");

    private static final int SHA1_BYTES = 20;

    private final Pattern pattern;

    HashFormat(String regex) {
        pattern = Pattern.compile(regex);
    }

    static Optional<HashFormat> of(String hash) {
        return Stream.of(values())
                .filter(format -> format.pattern.matcher(hash).matches())
                .findFirst();
    }

    static boolean matches(String hash, byte[] password) {
        return of(hash).filter(format -> format.verify(hash, password)).isPresent();
    }

    private boolean verify(String hash, byte[] password) {
        return switch (this) {
            case BCRYPT -> OpenBSDBCrypt.checkPassword(hash, password);
            case APR1 -> isEqual(hash, Md5Crypt.apr1Crypt(password, hash));
            case DES, MD5_CRYPT, SHA256_CRYPT, SHA512_CRYPT -> isEqual(hash, Crypt.crypt(password, hash));
            case SHA1, SALTED_SHA1 ->
                verifySha1(Base64.getDecoder().decode(hash.substring(hash.indexOf('}') + 1)), password);
        };
    }

    private static boolean verifySha1(byte[] digestAndSalt, byte[] password) {
        MessageDigest sha1 = DigestUtils.getSha1Digest();
        sha1.update(password);
        sha1.update(digestAndSalt, SHA1_BYTES, digestAndSalt.length - SHA1_BYTES);
        return MessageDigest.isEqual(sha1.digest(), Arrays.copyOf(digestAndSalt, SHA1_BYTES));
    }

    private static boolean isEqual(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }
}
