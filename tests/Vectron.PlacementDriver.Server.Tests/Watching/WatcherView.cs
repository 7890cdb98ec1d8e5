using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>
/// Rebuilds the cluster state from the messages of a watch stream, and checks that they arrive in order. The stream
/// carries full snapshots (<see cref="WatchStep.Picture"/>) and incremental changes.
/// </summary>
internal sealed class WatcherView
{
    private StateView pendingSnapshot = new();
    private long pendingRevision;

    public SortedDictionary<ulong, WorkerView> Workers { get; private set; } = [];

    public SortedDictionary<string, CollectionView> Collections { get; private set; } = new(StringComparer.Ordinal);

    public SortedDictionary<ulong, ShardView> Shards { get; private set; } = [];

    public long Revision { get; private set; } = -1;

    public int SnapshotCount { get; private set; }

    public int ChangeCount { get; private set; }

    /// <summary>Applies a message. Returns false if more parts of the same snapshot are still to come.</summary>
    public bool ApplyMessage(WatchResponse response)
    {
        switch (response.Step)
        {
            case WatchStep.Picture:
                return ApplySnapshotPart(response);
            case WatchStep.Changes:
                response.FromRevision.Should().Be(Revision, "changes start at the stream's current revision");
                response.Revision.Should().BeGreaterThan(Revision);
                Apply(response.State);
                ChangeCount++;
                break;
            default:
                response.Revision.Should().BeGreaterThanOrEqualTo(Revision);
                break;
        }

        Revision = response.Revision;
        return true;
    }

    /// <summary>Applies messages until the condition holds.</summary>
    public async Task ApplyUntilAsync(WatchStream stream, Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        while (!condition())
        {
            timeout.IsCancellationRequested.Should().BeFalse("the watch should deliver the expected state");
            ApplyMessage(await stream.ReadNextAsync());
        }
    }

    /// <summary>The state as text, without the fields that heartbeats update.</summary>
    public override string ToString() => string.Join('\n', Workers.Values.Select(WithoutHeartbeatData).Concat<object>(Collections.Values).Concat(Shards.Values));

    private bool ApplySnapshotPart(WatchResponse response)
    {
        if (response.First)
        {
            (pendingSnapshot, pendingRevision) = (new StateView(), response.Revision);
        }

        response.Revision.Should().Be(pendingRevision, "all parts of a snapshot belong to the same revision");
        pendingSnapshot.MergeFrom(response.State);
        if (!response.Last)
        {
            return false;
        }

        Workers = [];
        Collections = new(StringComparer.Ordinal);
        Shards = [];
        Apply(pendingSnapshot);
        SnapshotCount++;
        Revision = response.Revision;
        return true;
    }

    private void Apply(StateView state)
    {
        foreach (var worker in state.Workers)
        {
            Workers[worker.WorkerId] = worker;
        }

        foreach (var collection in state.Collections)
        {
            Collections[collection.Name] = collection;
        }

        foreach (var shard in state.Shards)
        {
            Shards[shard.ShardId] = shard;
        }

        var allRemoved = state.RemovedWorkerIds.All(id => Workers.Remove(id))
            && state.RemovedCollections.All(name => Collections.Remove(name))
            && state.RemovedShardIds.All(id => Shards.Remove(id));
        allRemoved.Should().BeTrue("only existing entries can be removed");
    }

    private static WorkerView WithoutHeartbeatData(WorkerView worker)
    {
        var copy = worker.Clone();
        copy.LastHeartbeatUnixMs = 0;
        copy.Load = null;
        return copy;
    }
}
