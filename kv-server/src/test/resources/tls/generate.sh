#!/bin/sh
# Writes the keys of KeyFormatsTest with OpenSSL 3. They protect nothing.
set -eu
cd "$(dirname "$0")"
pass=pass:sésame
openssl genrsa -traditional -out rsa-pkcs1.key 2048
openssl ecparam -name secp384r1 -genkey -out ec-sec1.key
openssl req -x509 -key rsa-pkcs1.key -subj /CN=test -out rsa.crt
openssl req -x509 -key ec-sec1.key -subj /CN=test -out ec.crt
openssl rsa -in rsa-pkcs1.key -traditional -aes256 -passout $pass -out rsa-pkcs1-aes256.key
for cipher in aes128 des3; do
  openssl ec -in ec-sec1.key -$cipher -passout $pass -out ec-sec1-$cipher.key
done
for cipher in aes256 des3; do
  openssl pkcs8 -topk8 -in ec-sec1.key -v2 $cipher -passout $pass -out ec-pkcs8-$cipher.key
done
openssl pkcs8 -topk8 -in ec-sec1.key -v2 aes192 -v2prf hmacWithSHA1 -passout $pass -out ec-pkcs8-sha1.key
openssl pkcs8 -topk8 -in ec-sec1.key -v1 PBE-SHA1-3DES -passout pass:ascii -out ec-pkcs8-pkcs12.key
openssl pkcs8 -topk8 -in ec-sec1.key -scrypt -passout $pass -out ec-pkcs8-scrypt.key
