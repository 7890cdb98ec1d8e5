// The tests use some names that the newest release does not have. This file supplies them as aliases or extension
// methods. The script tests/released.sh compiles this file with the source of that release.
// Empty this file after each new release.
global using InMemoryReplicationHost = Vectron.PlacementDriver.Testing.InMemoryReplica;
global using IReplicationHost = Vectron.PlacementDriver.Replication.IReplica;
global using RaftRole = Vectron.PlacementDriver.Replication.ReplicaRole;

namespace Vectron.PlacementDriver.Compatibility.Tests;

/// <summary>Maps the current names of members to their names in the newest release.</summary>
internal static class ReleasedNames
{
    public static void UpdateStatus(this InMemoryReplicationHost host, Func<Replication.ReplicaStatus, Replication.ReplicaStatus> change) => host.Become(change);

    public static Task<IReadOnlyCollection<string>> GetCollectionNamesAsync(this Cluster.Tests.DriverProcess node) => node.CollectionsAsync();

    public static long GetStoppedSinceUnixMs(this Domain.Workers.Worker worker, ulong shardId) => worker.StoppedSince(shardId);

    extension(Server.Settings.SettingErrors errors)
    {
        public bool HasErrors => errors.Any;
    }
}
