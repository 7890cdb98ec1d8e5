using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>The local node as a fake voting member.</summary>
internal sealed class LocalMember : IElector
{
    public ulong NodeId => 1;

    public bool IsRemote => false;

    public FollowerReplicator? Replicator => null;

    public Task<long?> AskTermAsync() => Task.FromResult<long?>(null);
}
