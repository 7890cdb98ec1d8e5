using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// Keeps two things up to date whenever a shard changes, so that nobody has to scan all shards: its own sets and
/// totals, and what each worker in the draft stores about the shards that it hosts. A shard counts as active unless it
/// is retiring.
/// </summary>
internal sealed class HostIndex(PlacementDraft draft, PlacementSnapshot initialState)
{
    /// <summary>Shards with a move in progress.</summary>
    public ImmutableSortedSet<ulong> MovingShards { get; private set; } = initialState.MovingShards;

    /// <summary>Active shards whose replica count differs from their replication factor.</summary>
    public ImmutableSortedSet<ulong> MisreplicatedShards { get; private set; } = initialState.MisreplicatedShards;

    /// <summary>Active shards that have never had a leader.</summary>
    public ImmutableSortedSet<ulong> NeverLedShards { get; private set; } = initialState.NeverLedShards;

    /// <summary>Active shards that have a marked replica or a repair on record.</summary>
    public ImmutableSortedSet<ulong> DamagedShards { get; private set; } = initialState.DamagedShards;

    /// <inheritdoc cref="Copies.OutvotedCopies"/>
    public OutvotedCopies OutvotedCopies { get; private set; } = initialState.OutvotedCopies;

    /// <summary>The number of former hosts in all shards.</summary>
    public long FormerHostCount { get; private set; } = initialState.FormerHostCount;

    /// <inheritdoc cref="Assignments.AssignmentBytes"/>
    public AssignmentBytes AssignmentBytes { get; private set; } = initialState.AssignmentBytes;

    /// <summary>Whether a shard is active and has never had a leader.</summary>
    public static bool HasNeverHadLeader(Shard? shard) => shard is { Retiring: false, Bootstrapped: false };

    /// <summary>Whether a shard is active and its replica count differs from its replication factor.</summary>
    public static bool IsMisreplicated(Shard? shard) =>
        shard is { Retiring: false } && shard.Replicas.Length != shard.ReplicationFactor;

    /// <summary>
    /// Updates the sets and the hosts after a shard changed. <paramref name="before"/> is null for a new shard, and
    /// <paramref name="after"/> is null for a removed shard.
    /// </summary>
    public void Update(ulong shardId, Shard? before, Shard? after)
    {
        FormerHostCount += (after?.FormerHosts.Length ?? 0) - (before?.FormerHosts.Length ?? 0);
        DamagedShards = AddOrRemove(DamagedShards, shardId, CopyDamage.MayNeedRepair(after));
        OutvotedCopies = OutvotedCopies.Update(before, after);
        if (before is null || after is null || AssignmentBytes.IsAffected(before, after))
        {
            AssignmentBytes = AssignmentBytes
                .Add(draft, before is null ? [] : [before], sign: -1)
                .Add(draft, after is null ? [] : [after], sign: 1);
        }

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
                RemoveFromWorker(hostId, shardId);
            }
        }

        foreach (var hostId in after?.Hosts ?? [])
        {
            AddToWorker(hostId, shardId, after!);
        }
    }

    /// <summary>
    /// Adds the shards of a new collection, and changes each set and each host only once. Such shards neither move nor
    /// retire, and have no former hosts and no node ids of their own.
    /// </summary>
    public void AddNew(Shard[] shards)
    {
        AssignmentBytes = AssignmentBytes.Add(draft, shards, sign: 1);
        MisreplicatedShards = MisreplicatedShards.Union(shards.Where(IsMisreplicated).Select(shard => shard.Id));
        NeverLedShards = NeverLedShards.Union(shards.Where(HasNeverHadLeader).Select(shard => shard.Id));
        var shardIdsByHost = shards
            .SelectMany(shard => shard.Hosts, (shard, hostId) => (HostId: hostId, ShardId: shard.Id))
            .GroupBy(replica => replica.HostId, replica => replica.ShardId);
        foreach (var shardIds in shardIdsByHost)
        {
            if (draft.FindWorker(shardIds.Key) is { } worker)
            {
                draft.Put(worker with
                {
                    NewShardIds = [.. shardIds],
                    LastShard = GetLastShardAfterAdding(worker),
                    HungShards = GetHungShardsToStore(worker),
                });
            }
        }
    }

    private static bool HasSameIndexedFields(Shard before, Shard after) =>
        before.Replicas == after.Replicas
        && before.ReplicationFactor == after.ReplicationFactor
        && before.LeavingWorkerId == after.LeavingWorkerId
        && before.JoiningWorkerId == after.JoiningWorkerId
        && before.Retiring == after.Retiring
        && (before.Nodes is null) == (after.Nodes is null)
        && before.Bootstrapped == after.Bootstrapped
        && before.IsMoving == after.IsMoving;

    private void RemoveFromWorker(ulong workerId, ulong shardId)
    {
        if (draft.FindWorker(workerId) is not { } worker)
        {
            return;
        }

        var hungShardIds = worker.GetHungShardIds().Remove(shardId);
        draft.Put(worker with
        {
            Shards = worker.Shards.Remove(shardId),
            HungShards = hungShardIds.IsEmpty ? null : hungShardIds,
            RetiringShards = worker.RetiringShards.Remove(shardId),
            MovingShards = worker.MovingShards.Remove(shardId),
        });
        draft.NoteIfDrained(workerId);
    }

    private void AddToWorker(ulong workerId, ulong shardId, Shard shard)
    {
        if (draft.FindWorker(workerId) is not { } worker)
        {
            return;
        }

        draft.Put(worker with
        {
            Shards = worker.Shards.Add(shardId),
            LastShard = GetLastShardAfterAdding(worker),
            HungShards = GetHungShardsToStore(worker),
            RetiringShards = AddOrRemove(worker.RetiringShards, shardId, shard.Retiring),
            MovingShards = AddOrRemove(worker.MovingShards, shardId, shard.IsMoving),
            SeesNodeIds = shard.Nodes is null ? worker.SeesNodeIds : true,
        });
    }

    private static ImmutableSortedSet<ulong>? GetHungShardsToStore(Worker worker) =>
        worker.GetHungShardIds() is { IsEmpty: false } ids ? ids : null;

    // LastShard is a deleted shard that keeps the worker's assignment list from being empty. Early feature levels clear
    // it as soon as the worker hosts another shard. Later levels leave that to ShardRetirement, because the worker runs
    // the deleted shard until it receives the new list.
    private Shard? GetLastShardAfterAdding(Worker worker) =>
        draft.FeatureLevel < Level5.PromptDeletion ? null : worker.LastShard;

    private static ImmutableSortedSet<ulong> AddOrRemove(ImmutableSortedSet<ulong> set, ulong id, bool belongsInSet) =>
        belongsInSet ? set.Add(id) : set.Remove(id);
}
