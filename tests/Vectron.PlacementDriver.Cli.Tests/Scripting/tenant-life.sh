#!/usr/bin/env bash
# A tenant's life, as a deployment script plays it on every run: the tenant gets a protected collection with its rules,
# and its trial collection goes. Prints each change with the property "changed" of its result.
# The arguments are the words that start vectron-pd.
set -euo pipefail
program=("$@")
pd() { "${program[@]}" "$@" --output json --timeout 50s; }
change() { pd "$@" | jq -r --arg step "$1 $2" '"\($step): \(.changed)"'; }

change collections create acme --dimension 8 --replication-factor 1 --if-not-exists
change placement set acme --avoid-zone moon
change collections protect acme
pd collections show acme | jq -c '{dimension, avoidZones, deleteProtected}'

if trial=$(pd collections show acme-trial); then
  if [ "$(jq .deleteProtected <<<"$trial")" = true ]; then change collections unprotect acme-trial; fi
else
  [ "$(jq -r .code <<<"$trial")" = not-found ]
fi
change collections delete acme-trial --if-exists --yes
