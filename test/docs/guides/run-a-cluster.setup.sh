source "$CLONE/test/docs/guides/three-machines.sh"

# The three nodes share this directory, so one certificate names all their addresses.
new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
openssl req -x509 "${new_key[@]}" -subj /CN=authority -keyout ca.key -out ca.crt
openssl req -x509 "${new_key[@]}" -subj /CN=node -keyout node.key -out node.crt -CA ca.crt -CAkey ca.key \
  -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \
  -addext subjectAltName=IP:10.0.0.1,IP:10.0.0.2,IP:10.0.0.3
