using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker serves reads, writes and searches.</summary>
internal sealed partial class SimulatedWorker
{
    /// <summary>Whether the worker accepts calls. It opens its gRPC port only after registering.</summary>
    public bool IsListening => Id != 0;

    /// <summary>Whether a request has exactly the epoch that this worker knows for a shard.</summary>
    public bool Accepts(ulong shardId, ulong epoch) => !Profile.KnowsNewerFields || (epoch != 0 && epochs.GetValueOrDefault(shardId) == epoch);

    /// <summary>The latest assignment for a shard, or null if the worker does not run the shard.</summary>
    public Assignment? AssignmentOf(ulong shardId) => running.GetValueOrDefault(shardId)?.Assignment;

    /// <summary>
    /// Serves a write or a linearizable read. This works on any member: a follower forwards writes to the leader, and
    /// gets a read index from the leader before reading.
    /// </summary>
    /// <param name="shardId">The shard.</param>
    /// <param name="epoch">The epoch that the gateway knows.</param>
    /// <param name="key">The hash of the vector.</param>
    /// <param name="isWrite">Whether to write the vector; otherwise it is read.</param>
    public RequestOutcome Serve(ulong shardId, ulong epoch, ulong key, bool isWrite) => FindRefusal(shardId, epoch) ?? (isWrite
        ? groups.TryWrite(shardId, Id, key) ? RequestOutcome.Served : RequestOutcome.NoLeader
        : groups.TryRead(shardId, Id, key) switch
        {
            true => RequestOutcome.Served,
            false => RequestOutcome.WrongAnswer,
            null => RequestOutcome.NoLeader,
        });

    /// <summary>Searches the worker's own copy of one shard. No leader is needed.</summary>
    public RequestOutcome Search(ulong shardId, ulong epoch) => FindRefusal(shardId, epoch)
        ?? (HasCompleteCopyOf(shardId) ? RequestOutcome.Served : groups.IsLateInitialMember(shardId, Id) ? RequestOutcome.Behind : RequestOutcome.Incomplete);

    /// <summary>Whether a search of this worker's copy finds everything that any running replica would find.</summary>
    public bool HasCompleteCopyOf(ulong shardId) =>
        running.TryGetValue(shardId, out var replica) ? replica.FirstCopiedPosition == 0 || !groups.HasWorseCopy(shardId, Id) : groups.Entries(shardId) == 0;

    /// <summary>
    /// The searchable vectors of a shard. Null if the worker does not run the shard, or is search-only and not yet
    /// connected.
    /// </summary>
    public StoredVector[]? IndexOf(ulong shardId) => running.GetValueOrDefault(shardId) switch
    {
        { FirstCopiedPosition: { } position } => groups.StoreFrom(shardId, position),
        not null when !Profile.IsSearchOnly => groups.StoreOf(shardId, Id),
        _ => null,
    };

    private RequestOutcome? FindRefusal(ulong shardId, ulong epoch) =>
        !Accepts(shardId, epoch) ? RequestOutcome.StaleEpoch : running.ContainsKey(shardId) ? null : RequestOutcome.NotHere;
}
