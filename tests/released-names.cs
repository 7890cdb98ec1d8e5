// The tests use some names that the newest release does not have. This file supplies them as aliases or extension
// methods. tests/released.sh compiles it with the source of that release. Empty this file after each new release.
global using InMemoryReplicationHost = Vectron.PlacementDriver.Testing.InMemoryReplica;
global using IReplicationHost = Vectron.PlacementDriver.Replication.IReplica;
global using RaftRole = Vectron.PlacementDriver.Replication.ReplicaRole;
