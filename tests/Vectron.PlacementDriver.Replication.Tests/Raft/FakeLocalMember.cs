using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>The local node as a fake voting member.</summary>
internal sealed class FakeLocalMember : IVotingMember
{
    public ulong NodeId => 1;

    public bool IsRemote => false;

    public FollowerReplicator? Replicator => null;

    public Task<long?> RequestTermAsync() => Task.FromResult<long?>(null);
}
