using Vectron.PlacementDriver.Routing;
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

        var hasEpoch = epoch != 0;
        return hasEpoch && epoch == epochsByShardId.GetValueOrDefault(shardId);
    }

    /// <summary>The latest assignment for a shard, or null if the worker does not run the shard.</summary>
    public Assignment? FindAssignment(ulong shardId) => runningReplicas.GetValueOrDefault(shardId)?.Assignment;

    /// <summary>Serves a linearizable read. A follower first gets a read index from the leader.</summary>
    /// <param name="shardId">The shard.</param>
    /// <param name="epoch">The epoch that the gateway knows.</param>
    /// <param name="keyHash">The hash of the vector's id.</param>
    public RequestOutcome Read(ulong shardId, ulong epoch, ulong keyHash)
    {
        if ((FindHold(shardId, epoch) ?? FindRefusal(shardId, epoch)) is { } refusal)
        {
            return refusal;
        }

        if (groups.ReadVectorExists(shardId, Id, keyHash) is not { } exists)
        {
            // The replica cannot serve the read.
            return RequestOutcome.NoLeader;
        }

        // The gateway reads only vectors that it has written, so the copy must have the latest write.
        return exists ? RequestOutcome.Served : RequestOutcome.WrongAnswer;
    }

    /// <summary>Serves a write or a deletion. A follower forwards it to the leader.</summary>
    public RequestOutcome Write(ulong shardId, ulong epoch, VectorWrite write) =>
        FindHold(shardId, epoch)
        ?? FindRefusal(shardId, epoch)
        ?? (groups.TryWriteThrough(shardId, Id, write) ? RequestOutcome.Served : RequestOutcome.NoLeader);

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

        // These two cases get their own outcomes, because the driver cannot detect them in time.
        if (groups.IsInstalling(shardId, Id))
        {
            return RequestOutcome.Installing;
        }

        return groups.IsInitialMemberWithoutCopy(shardId, Id) ? RequestOutcome.Behind : RequestOutcome.Incomplete;
    }

    /// <summary>Whether the worker still runs a deleted shard with vectors under this collection name.</summary>
    public bool HasDeletedVectors(string collection)
    {
        foreach (var (shardId, replica) in runningReplicas)
        {
            if (replica.Assignment.Collection != collection)
            {
                continue;
            }

            if (groups.IsDeleted(shardId) && groups.CountVectors(shardId, Id) > 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a search of this worker's copy finds everything that any running replica would find.</summary>
    public bool HasCompleteCopyOf(ulong shardId)
    {
        if (!runningReplicas.TryGetValue(shardId, out var replica))
        {
            // A worker without the shard finds nothing, which is right only if the shard was never written.
            return groups.GetWriteCount(shardId) == 0;
        }

        if (replica.IsOpening || groups.IsInstalling(shardId, Id))
        {
            return false;
        }

        if (replica.FirstCopiedPosition is 0)
        {
            // This is a search-only worker that connected before the first write, so it has missed none.
            return true;
        }

        return !groups.HasWorseCopy(shardId, Id) && !groups.GetCopy(shardId, Id).LacksCopiedVectors;
    }

    /// <summary>
    /// The searchable vectors of a shard. Null if the worker does not run the shard, still opens it, or is search-only and
    /// has not yet connected to the shard's leader.
    /// </summary>
    public StoredVector[]? FindSearchableVectors(ulong shardId)
    {
        if (!runningReplicas.TryGetValue(shardId, out var replica))
        {
            return null;
        }

        if (replica.FirstCopiedPosition is { } position)
        {
            // This is a connected search-only worker. It holds only the vectors that were written after it connected.
            return groups.GetVectorsWrittenSince(shardId, position);
        }

        if (Profile.IsSearchOnly)
        {
            // The worker has not connected to the shard's leader yet.
            return null;
        }

        return replica.IsOpening ? null : groups.GetStoredVectors(shardId, Id);
    }

    /// <summary>Whether this is a search-only worker that does not yet get the writes of all its shards.</summary>
    public bool AwaitsCopySource => Profile.IsSearchOnly
        && (runningReplicas.Count == 0 || runningReplicas.Values.Any(replica => replica.FirstCopiedPosition is null));

    /// <summary>The value of each key in the worker's copy; null if a get would fail.</summary>
    public Dictionary<ulong, int>? ReadAll(ulong shardId)
    {
        if (runningReplicas.GetValueOrDefault(shardId)?.FirstCopiedPosition is { } position)
        {
            return groups.GetValuesSince(shardId, position);
        }

        return groups.CanServe(shardId, Id) ? groups.GetValues(shardId, Id) : null;
    }

    /// <summary>The keys that a search by name covers. It leaves out the shards that are forming or replaced.</summary>
    public IEnumerable<KeyRange> GetSearchedRanges(string collection) => runningReplicas.Values
        .Select(replica => replica.Assignment)
        .Where(each => each is { Origins.IsEmpty: true, IsRetiring: false } && each.Collection == collection)
        .Where(each => HasCompleteCopyOf(each.ShardId))
        .Select(each => each.Range);

    private RequestOutcome? FindHold(ulong shardId, ulong epoch)
    {
        if (FindAssignment(shardId) is not { IsRetiring: false } assignment)
        {
            return null;
        }

        // A prompt worker hurries for the list that a gateway's higher epoch announces.
        if (Profile.IsPrompt && epoch > assignment.Epoch)
        {
            hurriesUntil = lastHeartbeatAt + HurryTime;
            return RequestOutcome.Held;
        }

        // The seal may reach a follower through its group before its list has it.
        return Profile.SupportsSplits && (assignment.IsSealed || groups.IsSealed(shardId)) ? RequestOutcome.Held : null;
    }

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
