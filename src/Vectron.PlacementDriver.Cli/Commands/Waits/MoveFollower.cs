using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Follows the moves that a wait needs, and notices when a cancelled one will not come back.</summary>
/// <param name="fetchUpcoming">Asks the driver for its plan.</param>
/// <param name="time">The clock.</param>
internal sealed class MoveFollower(Func<CancellationToken, Task<UpcomingMoves>> fetchUpcoming, TimeProvider time)
{
    /// <summary>How long a shard may be missing from the plan, as it is while it waits for a heartbeat.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(11);

    // Planning costs the driver much more than the watch does.
    private static readonly TimeSpan FetchInterval = TimeSpan.FromMilliseconds(900);

    // All three are keyed by shard id.
    private readonly Dictionary<ulong, MoveView> running = [];
    private readonly Dictionary<ulong, MoveView> cancelled = [];
    private readonly Dictionary<ulong, long> unplannedSinceTimestamps = [];

    private long? lastFetchTimestamp;

    /// <summary>Creates a follower that asks the session's driver.</summary>
    public MoveFollower(Session session)
        : this(token => UpcomingMoves.FetchAsync(session, token), TimeProvider.System)
    {
    }

    /// <summary>The number of moves that have been seen so far.</summary>
    public int StartedCount { get; private set; }

    /// <summary>Whether a move is under way. The rollback of a cancelled move does not count.</summary>
    public bool HasRunningMoves => running.Count > 0;

    /// <summary>The shards whose last move was cancelled.</summary>
    public IReadOnlyCollection<ulong> CancelledShardIds => cancelled.Keys;

    /// <summary>Records a move that has started, even if it ends before the first cluster state shows it.</summary>
    public void Add(ulong shardId, MoveView move)
    {
        running[shardId] = move;
        cancelled.Remove(shardId);
        unplannedSinceTimestamps.Remove(shardId);
        StartedCount++;
    }

    /// <summary>Records the moves of the given shards, and which of the earlier moves were cancelled.</summary>
    public void Observe(ClusterPicture picture, IEnumerable<ShardView> shards)
    {
        foreach (var (shardId, move) in running.ToArray())
        {
            var shard = picture.Shards.GetValueOrDefault(shardId);
            if (shard is not null && IsSame(shard.Move, move))
            {
                continue;
            }

            running.Remove(shardId);
            if (shard is { Retiring: false } && WasCancelled(shard, move))
            {
                cancelled[shardId] = move;
            }
        }

        foreach (var shard in shards.Where(shard => shard.Move is not null && !running.ContainsKey(shard.ShardId)))
        {
            if (!cancelled.TryGetValue(shard.ShardId, out var move) || !IsRollingBack(shard, move))
            {
                Add(shard.ShardId, shard.Move);
            }
        }
    }

    /// <summary>Asks the driver for its plan; null if the last call was only a moment ago.</summary>
    public async Task<UpcomingMoves?> FetchUpcomingIfDueAsync(CancellationToken cancellationToken)
    {
        if (lastFetchTimestamp is { } last && time.GetElapsedTime(last) < FetchInterval)
        {
            return null;
        }

        try
        {
            return await fetchUpcoming(cancellationToken);
        }
        finally
        {
            lastFetchTimestamp = time.GetTimestamp();
        }
    }

    /// <summary>Refuses if one of the shards needs a cancelled move that will not be planned again.</summary>
    /// <returns>Null if the wait may go on.</returns>
    public async Task<(ExitCode Code, string Message)?> CheckCancelledAsync(
        IEnumerable<ShardView> unfinishedShards, CancellationToken cancellationToken)
    {
        var shards = unfinishedShards.Where(shard => cancelled.ContainsKey(shard.ShardId)).ToArray();
        if (shards.Length == 0 || await FetchUpcomingIfDueAsync(cancellationToken) is not { } upcoming)
        {
            return null;
        }

        return FindLostMove(shards, upcoming) is { } reason ? (ExitCode.Refused, reason) : null;
    }

    /// <summary>Describes a cancelled move of these shards that will not be planned again; null for none.</summary>
    public string? FindLostMove(IEnumerable<ShardView> shards, UpcomingMoves upcoming)
    {
        foreach (var shard in shards.Where(shard => cancelled.ContainsKey(shard.ShardId)))
        {
            var cancellation = $"the move of shard {shard.ShardId} was cancelled";
            if (upcoming.FindHold(cancelled[shard.ShardId].Kind) is { } hold)
            {
                return $"{cancellation}, and {hold}";
            }

            if (StaysUnplanned(shard, upcoming))
            {
                return $"{cancellation}, and the driver plans no other: see 'vectron-pd explain {shard.ShardId}'";
            }
        }

        return null;
    }

    private bool StaysUnplanned(ShardView shard, UpcomingMoves upcoming)
    {
        // No plan has a shard that is still rolling back.
        if (shard.Move is not null || upcoming.MayInclude(move => move.ShardId == shard.ShardId))
        {
            unplannedSinceTimestamps.Remove(shard.ShardId);
            return false;
        }

        unplannedSinceTimestamps.TryAdd(shard.ShardId, time.GetTimestamp());
        return time.GetElapsedTime(unplannedSinceTimestamps[shard.ShardId]) >= Patience;
    }

    private static bool IsSame(MoveView? current, MoveView move) =>
        current?.SourceWorkerId == move.SourceWorkerId && current.TargetWorkerId == move.TargetWorkerId;

    private static bool WasCancelled(ShardView shard, MoveView move)
    {
        var lacksTarget = move.TargetWorkerId != 0 && !shard.Replicas.Contains(move.TargetWorkerId);
        return lacksTarget || shard.Replicas.Contains(move.SourceWorkerId) || IsRollingBack(shard, move);
    }

    // A rollback is a move without a target, which removes the former target.
    private static bool IsRollingBack(ShardView shard, MoveView move) =>
        shard.Move is { TargetWorkerId: 0 } && shard.Move.SourceWorkerId == move.TargetWorkerId;
}
