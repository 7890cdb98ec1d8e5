# Certificates, tokens and the audit log.
needs openssl haproxy
example tls-and-access.md '>> tokens'
example tls-and-access.md 'mkdir -p tls'

# The service's settings file, with the certificate of node 2. The node waits for the others.
(set -a; example installation.md 'VECTRON_PD_NODE_ID=2'; example installation.md 'VECTRON_PD_TLS_CERT'; printenv) |
  grep ^VECTRON_PD_ | grep -v INSECURE | sed 's|/etc/vectron|tls/pd2|' >service.env
as=service env $(cat service.env) vectron-placementdriver -auth-tokens tokens >>service.log &
await curl --silent --fail --cacert tls/ca.pem https://pd2:8001/healthz
curl --silent --fail --cacert tls/ca.pem --user "tom:$(cat tom.token)" https://pd2:8001/metrics >/dev/null
stop service KILL

example tls-and-access.md 'docker-compose.override.yml' >started.log
grep -q '"stateHash"' started.log
await vectron-placementdriver healthcheck -tls-ca tls/ca.pem
await vectron-pd leader --address pd:6001 --ca tls/ca.pem --token-file tls/tom.token

# call METHOD MESSAGE OPTION...: sends a gRPC message, which is given with its length prefix.
call() {
  printf "$2" | curl --silent --http2 --cacert tls/ca.pem --header content-type:application/grpc --data-binary @- "${@:3}" \
    "https://pd1:6001/vectron.placementdriver.v1.PlacementService/$1"
}
call DeleteCollection '\0\0\0\0\6\n\4docs' --header "authorization: Bearer $(cat tls/tom.token)"
await grep 'Audit: .*DeleteCollection' pd1.log
# A node may deny the call before its body arrives, and then resets the stream. curl reports that with exit code 92.
call DrainWorker '\0\0\0\0\3\n\0011' --cert tls/edge.pem --key tls/edge.key || [ $? = 92 ]
await grep 'Audit: gateway/edge .* was denied access to .*DrainWorker' pd1.log
grep -o 'Audit: operator.*' pd1.log | shows tls-and-access.md 'Audit: operator/tom'
