# Certificates, tokens and the audit log.
needs openssl haproxy
ln -s "$REPOSITORY/docs" docs

# The session has only one user, who may also run the nodes.
sudo() { "${@/#10001/0}"; }

# The certificates for Kubernetes have the names that the sidecar mounts.
example README.md 'certs create-worker workers-'
prints 'vectron://1/worker/workers-2\.workers\.default' vectron-pd certs list
test -f "tls/$(sed -n 's/.*subPathExpr: //p' docs/deploy/sidecar-tls.yml | sed 's/$(POD)/workers-2/')"
rm -r tls

example secure-cluster.md 'pd localhost'
example tls-and-access.md '>> tls/tokens'

# The service's settings file, with the certificate of node 2. The node waits for the others.
mkdir service && cp tls/node-2.pem service/node.pem && cp tls/ca.pem service
cp service/node.pem service/node.key
(set -a; example installation.md 'VECTRON_PD_NODE_ID=2'; example installation.md 'VECTRON_PD_TLS_CERT'; printenv) |
  grep ^VECTRON_PD_ | grep -v INSECURE | sed 's|/etc/vectron|service|' >service.env
as=service env $(cat service.env) vectron-placementdriver -auth-tokens tls/tokens >>service.log &
await curl --silent --fail --cacert tls/ca.pem https://pd2:8001/healthz
curl --silent --fail --cacert tls/ca.pem --user "tom:$(cat tls/tom.token)" https://pd2:8001/metrics >/dev/null
stop service KILL

example secure-cluster.md 'tls/scrub'
example secure-cluster.md 'compose-tls.yml'
await prints '"stateHash"' curl --silent --cacert tls/ca.pem --user "tom:$(cat tls/tom.token)" \
  https://localhost:8001/debug/state
await vectron-pd leader --address pd:6001 --ca tls/ca.pem --token-file tls/tom.token

# Each of the proxy's checks costs a handshake, which can starve the nodes on a busy machine.
stop pd
await vectron-placementdriver healthcheck -tls-ca tls/ca.pem

# call METHOD MESSAGE OPTION...: sends a gRPC message, which is given with its length prefix.
call() {
  printf "$2" | curl --silent --http2 --cacert tls/ca.pem --header content-type:application/grpc --data-binary @- "${@:3}" \
    "https://pd1:6001/vectron.placementdriver.v1.PlacementService/$1"
}
call DeleteCollection '\0\0\0\0\6\n\4docs' --header "authorization: Bearer $(cat tls/tom.token)"
await grep 'Audit: .*DeleteCollection' pd1.log
vectron-pd certs create-gateway edge
# A node may deny the call before its body arrives, and then resets the stream. curl reports that with exit code 92.
call DrainWorker '\0\0\0\0\3\n\0011' --cert tls/gateway-edge.pem || [ $? = 92 ]
await grep 'Audit: gateway/edge .* was denied access to .*DrainWorker' pd1.log
grep -o 'Audit: operator.*' pd1.log | shows tls-and-access.md 'Audit: operator/tom'
