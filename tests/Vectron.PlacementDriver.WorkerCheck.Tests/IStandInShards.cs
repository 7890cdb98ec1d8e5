namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>What a <see cref="StandInWorker"/> has in place of its Raft groups.</summary>
internal interface IStandInShards : IStandInHost
{
    /// <summary>Whether the replica is a member of a group that has a leader.</summary>
    bool IsReady(ulong shard);

    string[] Read(ulong shard);

    void Write(ulong shard, IEnumerable<string> ids);
}
