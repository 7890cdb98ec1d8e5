# Certificates, tokens and the audit log.
needs haproxy
ln -s "$REPOSITORY/docs" docs

# The session has only one user, who may also run the nodes.
sudo() { "${@/#10001/0}"; }

# The certificates for Kubernetes have the names that the sidecar mounts.
example containers.md 'certs create-worker workers-'
prints 'vectron://1/worker/workers-2\.workers\.default' vectron-pd certs list
test -f "tls/$(sed -n 's/.*subPathExpr: //p' docs/start/containers.md | sed 's/$(POD)/workers-2/')"
rm -r tls

example try-it.md 'pd localhost'
example secure-cluster.md 'create-token'

# The service's settings for plain text. The node waits for the others.
(
  set -a
  example installation.md 'VECTRON_PD_NODE_ID=2'
  as=service vectron-placementdriver >>service.log &
)
await curl --silent --fail pd2:8001/healthz
stop service KILL

example try-it.md 'tls/scrub'
example try-it.md 'compose-tls.yml'
await prints '"stateHash"' curl --silent --cacert tls/ca.pem --cert tls/operator-anna.pem \
  https://localhost:8001/debug/state
await vectron-pd leader --address pd:6001 --ca tls/ca.pem --token-file tls/viewer-tom.token

# Each of the proxy's checks costs a handshake, which can starve the nodes on a busy machine.
stop pd
await vectron-placementdriver healthcheck -tls-ca tls/ca.pem

# call METHOD MESSAGE OPTION...: sends a gRPC message, which is given with its length prefix.
call() {
  printf "$2" | curl --silent --http2 --cacert tls/ca.pem --header content-type:application/grpc --data-binary @- "${@:3}" \
    "https://pd1:6001/vectron.placementdriver.v1.PlacementService/$1"
}
call DeleteCollection '\0\0\0\0\6\n\4docs' --cert tls/operator-anna.pem
await grep 'Audit: .*DeleteCollection' pd1.log
vectron-pd certs create-gateway edge
# A node may deny the call before its body arrives, and then resets the stream. curl reports that with exit code 92.
call DrainWorker '\0\0\0\0\3\n\0011' --cert tls/gateway-edge.pem || [ $? = 92 ]
await grep 'Audit: gateway/edge .* was denied access to .*DrainWorker' pd1.log
grep -o 'Audit: operator.*' pd1.log | shows access.md 'Audit: operator/anna'
