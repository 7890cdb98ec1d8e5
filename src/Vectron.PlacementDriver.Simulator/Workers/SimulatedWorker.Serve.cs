using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker serves reads, writes and searches.</summary>
internal sealed partial class SimulatedWorker
{
    /// <summary>Whether it accepts calls. A worker opens its gRPC port after it has registered.</summary>
    public bool Listens => Id != 0;

    /// <summary>Whether a request has exactly the epoch that this worker knows for a shard.</summary>
    public bool Accepts(ulong shardId, ulong epoch) => !Profile.KnowsNewerFields || (epoch != 0 && epochs.GetValueOrDefault(shardId) == epoch);

    /// <summary>The last assignment of a shard that it runs; null for any other.</summary>
    public Assignment? AssignmentOf(ulong shardId) => running.GetValueOrDefault(shardId)?.Assignment;

    /// <summary>
    /// Serves a write or a linearizable read. Any member can: a follower forwards writes to the leader, and before a
    /// read asks it for the index that it must have applied.
    /// </summary>
    /// <param name="shardId">The shard.</param>
    /// <param name="epoch">The epoch that the gateway knows.</param>
    /// <param name="key">The hash of the vector.</param>
    /// <param name="isWrite">Whether to write the vector; otherwise it is read.</param>
    public RequestOutcome Serve(ulong shardId, ulong epoch, ulong key, bool isWrite) => Refusal(shardId, epoch) ?? (isWrite
        ? groups.TryWrite(shardId, Id, key) ? RequestOutcome.Served : RequestOutcome.NoLeader
        : groups.TryRead(shardId, Id, key) switch
        {
            true => RequestOutcome.Served,
            false => RequestOutcome.WrongAnswer,
            null => RequestOutcome.NoLeader,
        });

    /// <summary>Serves a search of one shard from its own copy. That needs no leader.</summary>
    public RequestOutcome Search(ulong shardId, ulong epoch) => Refusal(shardId, epoch)
        ?? (SearchesAllOf(shardId) ? RequestOutcome.Served : groups.IsLateFounder(shardId, Id) ? RequestOutcome.Behind : RequestOutcome.Incomplete);

    /// <summary>Whether its search of a shard misses nothing that a running replica would find.</summary>
    public bool SearchesAllOf(ulong shardId) =>
        running.TryGetValue(shardId, out var replica) ? replica.CopiesFrom == 0 || !groups.IsOutdone(shardId, Id) : groups.Entries(shardId) == 0;

    /// <summary>The vectors that a search of a shard can find; null if it does not run the shard, or has not connected to it.</summary>
    public StoredVector[]? IndexOf(ulong shardId) => running.GetValueOrDefault(shardId) switch
    {
        { CopiesFrom: { } position } => groups.StoreFrom(shardId, position),
        not null when !Profile.IsSearchOnly => groups.StoreOf(shardId, Id),
        _ => null,
    };

    private RequestOutcome? Refusal(ulong shardId, ulong epoch) =>
        !Accepts(shardId, epoch) ? RequestOutcome.StaleEpoch : running.ContainsKey(shardId) ? null : RequestOutcome.NotHere;
}
