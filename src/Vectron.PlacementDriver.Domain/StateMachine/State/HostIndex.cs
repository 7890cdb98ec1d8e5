using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain;

/// <summary>
/// Tracks which workers host which shards, and which shards need attention. It is updated whenever a shard changes,
/// which avoids scanning all shards. A shard counts as active unless it is retiring.
/// </summary>
internal sealed class HostIndex(PlacementDraft draft, PlacementSnapshot initialState)
{
    /// <summary>Shards with a move in progress.</summary>
    public ImmutableSortedSet<ulong> MovingShards { get; private set; } = initialState.MovingShards;

    /// <summary>Active shards whose replica count differs from their replication factor.</summary>
    public ImmutableSortedSet<ulong> MisreplicatedShards { get; private set; } = initialState.MisreplicatedShards;

    /// <summary>Active shards that have never had a leader.</summary>
    public ImmutableSortedSet<ulong> NeverLedShards { get; private set; } = initialState.NeverLedShards;

    /// <summary>Whether a shard is active and has never had a leader.</summary>
    public static bool HasNeverHadLeader(Shard? shard) => shard is { Retiring: false, Bootstrapped: false };

    /// <summary>Whether a shard is active and its replica count differs from its replication factor.</summary>
    public static bool IsMisreplicated(Shard? shard) =>
        shard is { Retiring: false } && shard.Replicas.Length != shard.ReplicationFactor;

    /// <summary>
    /// Updates the index after a shard changed. <paramref name="before"/> is null for a new shard, and
    /// <paramref name="after"/> is null for a removed shard.
    /// </summary>
    public void Update(ulong shardId, Shard? before, Shard? after)
    {
        if (before is not null && after is not null && HasSameIndexedFields(before, after))
        {
            return;
        }

        MovingShards = AddOrRemove(MovingShards, shardId, after is { IsMoving: true });
        MisreplicatedShards = AddOrRemove(MisreplicatedShards, shardId, IsMisreplicated(after));
        NeverLedShards = AddOrRemove(NeverLedShards, shardId, HasNeverHadLeader(after));
        foreach (var hostId in before?.Hosts ?? [])
        {
            var isStillHost = after is not null && after.IsHost(hostId);
            if (!isStillHost)
            {
                UpdateWorker(hostId, shardId, isHost: false, after);
            }
        }

        foreach (var hostId in after?.Hosts ?? [])
        {
            UpdateWorker(hostId, shardId, isHost: true, after);
        }
    }

    private static bool HasSameIndexedFields(Shard before, Shard after) =>
        before.Replicas == after.Replicas
        && before.ReplicationFactor == after.ReplicationFactor
        && before.LeavingWorkerId == after.LeavingWorkerId
        && before.JoiningWorkerId == after.JoiningWorkerId
        && before.Retiring == after.Retiring
        && before.Bootstrapped == after.Bootstrapped
        && before.IsMoving == after.IsMoving;

    private void UpdateWorker(ulong workerId, ulong shardId, bool isHost, Shard? shard)
    {
        if (draft.FindWorker(workerId) is not { } worker)
        {
            return;
        }

        var hungShardIds = worker.GetHungShardIds();
        if (!isHost)
        {
            hungShardIds = hungShardIds.Remove(shardId);
        }

        // LastShard is a deleted shard that keeps the worker's assignment list from being empty. Early feature levels
        // clear it as soon as the worker hosts another shard. Later levels leave that to ShardRetirement, because the
        // worker runs the deleted shard until it receives the new list.
        var clearsLastShard = isHost && draft.FeatureLevel < FeatureLevels.PromptDeletion;
        var hostsRetiringShard = isHost && shard is { Retiring: true };
        var hostsMovingShard = isHost && shard is { IsMoving: true };
        var updated = worker with
        {
            Shards = AddOrRemove(worker.Shards, shardId, isHost),
            LastShard = clearsLastShard ? null : worker.LastShard,
            HungShards = hungShardIds.IsEmpty ? null : hungShardIds,
            RetiringShards = AddOrRemove(worker.RetiringShards, shardId, hostsRetiringShard),
            MovingShards = AddOrRemove(worker.MovingShards, shardId, hostsMovingShard),
        };
        draft.Put(updated);
    }

    private static ImmutableSortedSet<ulong> AddOrRemove(ImmutableSortedSet<ulong> set, ulong id, bool belongsInSet) =>
        belongsInSet ? set.Add(id) : set.Remove(id);
}
