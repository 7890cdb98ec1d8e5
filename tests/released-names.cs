// Names of today's program that the tests use and the newest release does not have, as aliases or extension methods.
// tests/released.sh compiles this file with the source of that release. After a new release, empty it again.
global using InMemoryReplicationHost = Vectron.PlacementDriver.Testing.InMemoryReplica;
global using IReplicationHost = Vectron.PlacementDriver.Replication.IReplica;
global using RaftRole = Vectron.PlacementDriver.Replication.ReplicaRole;
