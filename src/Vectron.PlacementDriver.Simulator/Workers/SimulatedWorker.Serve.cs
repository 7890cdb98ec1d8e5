using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker serves reads, writes and searches.</summary>
internal sealed partial class SimulatedWorker
{
    /// <summary>Whether the worker accepts calls. It opens its gRPC port only after registering.</summary>
    public bool IsListening => Id != 0;

    /// <summary>Whether an epoch equals the latest one that this worker knows for a shard. Basic workers accept any epoch.</summary>
    public bool AcceptsEpoch(ulong shardId, ulong epoch)
    {
        if (!Profile.SupportsNewerFields)
        {
            return true;
        }

        return epoch != 0 && epochsByShardId.GetValueOrDefault(shardId) == epoch;
    }

    /// <summary>The latest assignment for a shard, or null if the worker does not run the shard.</summary>
    public Assignment? FindAssignment(ulong shardId) => runningReplicas.GetValueOrDefault(shardId)?.Assignment;

    /// <summary>
    /// Serves a write or a linearizable read. This works on any member: a follower forwards writes to the leader, and
    /// gets a read index from the leader before reading.
    /// </summary>
    /// <param name="shardId">The shard.</param>
    /// <param name="epoch">The epoch that the gateway knows.</param>
    /// <param name="keyHash">The hash of the vector's id.</param>
    /// <param name="isWrite">Whether to write the vector; otherwise it is read.</param>
    public RequestOutcome Serve(ulong shardId, ulong epoch, ulong keyHash, bool isWrite)
    {
        if (FindRefusal(shardId, epoch) is { } refusal)
        {
            return refusal;
        }

        if (isWrite)
        {
            return groups.TryWrite(shardId, Id, keyHash) ? RequestOutcome.Served : RequestOutcome.NoLeader;
        }

        return groups.TryRead(shardId, Id, keyHash) switch
        {
            true => RequestOutcome.Served,
            false => RequestOutcome.WrongAnswer,
            null => RequestOutcome.NoLeader,
        };
    }

    /// <summary>Searches the worker's own copy of one shard. No leader is needed.</summary>
    public RequestOutcome Search(ulong shardId, ulong epoch)
    {
        if (FindRefusal(shardId, epoch) is { } refusal)
        {
            return refusal;
        }

        if (HasCompleteCopyOf(shardId))
        {
            return RequestOutcome.Served;
        }

        return groups.IsLateInitialMember(shardId, Id) ? RequestOutcome.Behind : RequestOutcome.Incomplete;
    }

    /// <summary>Whether the worker still runs a deleted shard with vectors under this collection name.</summary>
    public bool HasDeletedVectors(string collection) => runningReplicas.Any(pair =>
        pair.Value.Assignment.Collection == collection && groups.IsDeleted(pair.Key) && groups.CountVectors(pair.Key, Id) > 0);

    /// <summary>Whether a search of this worker's copy finds everything that any running replica would find.</summary>
    public bool HasCompleteCopyOf(ulong shardId)
    {
        if (!runningReplicas.TryGetValue(shardId, out var replica))
        {
            // A worker without the shard finds nothing, which is right only if the shard was never written.
            return groups.GetEntryCount(shardId) == 0;
        }

        if (replica.IsOpening)
        {
            return false;
        }

        // A search-only worker has all vectors if it connected to the shard's leader before the first write.
        var hasCopiedFromStart = replica.FirstCopiedPosition == 0;
        return hasCopiedFromStart || !groups.HasWorseCopy(shardId, Id);
    }

    /// <summary>
    /// The searchable vectors of a shard. Null if the worker does not run the shard, still opens it, or is search-only and
    /// has not yet connected to the shard's leader.
    /// </summary>
    public StoredVector[]? FindSearchableVectors(ulong shardId) => runningReplicas.GetValueOrDefault(shardId) switch
    {
        // A search-only worker holds only the vectors that were written after it connected.
        { FirstCopiedPosition: { } position } => groups.GetVectorsWrittenSince(shardId, position),
        { IsOpening: false } when !Profile.IsSearchOnly => groups.GetStoredVectors(shardId, Id),
        _ => null,
    };

    private RequestOutcome? FindRefusal(ulong shardId, ulong epoch)
    {
        if (!AcceptsEpoch(shardId, epoch))
        {
            return RequestOutcome.StaleEpoch;
        }

        var isOpen = runningReplicas.GetValueOrDefault(shardId) is { IsOpening: false };
        return isOpen ? null : RequestOutcome.NotHere;
    }
}
