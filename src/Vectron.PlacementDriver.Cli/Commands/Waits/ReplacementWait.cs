using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>The goal of <c>worker disk-lost --wait</c>: the worker's shards have their members again.</summary>
/// <remarks>
/// A repair removes the dead member before it adds the new one, so an empty worker proves nothing. The goal does not
/// include verified copies, which workers without full snapshots never get.
/// </remarks>
/// <param name="workerId">The worker.</param>
/// <param name="memberCounts">For each of its shards, the number of members that the shard had with it.</param>
/// <param name="follower">Notices cancellations.</param>
internal sealed class ReplacementWait(ulong workerId, Dictionary<ulong, int> memberCounts, MoveFollower follower)
{
    /// <summary>Finds the worker's shards and their sizes. Call it before the worker is retired.</summary>
    public static async Task<ReplacementWait> PrepareAsync(
        Session session, ulong workerId, CancellationToken cancellationToken)
    {
        var before = await ClusterStateReader.FetchAsync(session, cancellationToken);
        var memberCounts = before.Shards.Values
            .Where(shard => HasWorker(shard, workerId))
            .ToDictionary(shard => shard.ShardId, shard => shard.Replicas.Union([workerId]).Count());

        // A worker that was gone already may have left shards, and the driver does not say which.
        var worker = before.Workers.GetValueOrDefault(workerId);
        if (worker is null or { State: StatusWords.StateRetired or StatusWords.StateDown })
        {
            foreach (var shard in await FindShardsToFillUpAsync(session, cancellationToken))
            {
                memberCounts.TryAdd(shard.ShardId, shard.Replicas.Union([workerId]).Count());
            }
        }

        return new ReplacementWait(workerId, memberCounts, new MoveFollower(session));
    }

    /// <summary>Adds this wait to the command's result.</summary>
    public ChangeCommand.Result AddTo(ChangeCommand.Result result) => result with
    {
        CountRemaining = picture => FindUnfinished(picture).Length,
        CheckGoal = async (picture, token) =>
        {
            var unfinished = FindUnfinished(picture);
            follower.Observe(picture, unfinished);
            return unfinished.Length == 0
                ? (ExitCode.Done, result.FinalMessage)
                : await follower.CheckCancelledAsync(unfinished, token);
        },
    };

    private static bool HasWorker(ShardView shard, ulong workerId) =>
        shard.Replicas.Contains(workerId) || shard.Move?.SourceWorkerId == workerId;

    private static async Task<IEnumerable<ShardView>> FindShardsToFillUpAsync(
        Session session, CancellationToken cancellationToken)
    {
        // Read the shards last, so that they show a move that has left the plan by starting.
        var upcoming = await UpcomingMoves.FetchAsync(session, cancellationToken);
        var picture = await ClusterStateReader.FetchAsync(session, cancellationToken);
        var plannedIds = upcoming.Moves
            .Where(move => move.Kind == MoveKinds.FillUp)
            .Select(move => move.ShardId)
            .ToHashSet();
        return picture.Shards.Values
            .Where(shard => shard.Move?.Kind == MoveKinds.FillUp || plannedIds.Contains(shard.ShardId));
    }

    private ShardView[] FindUnfinished(ClusterPicture picture) =>
    [
        .. memberCounts.Keys.Select(id => picture.Shards.GetValueOrDefault(id)).OfType<ShardView>()
            .Where(shard => IsUnfinished(picture, shard)),
    ];

    private bool IsUnfinished(ClusterPicture picture, ShardView shard)
    {
        if (shard.Retiring || !picture.Collections.TryGetValue(shard.Collection, out var collection))
        {
            return false;
        }

        // A shard that was already short of its factor need not become better than it was.
        var lacksMembers = shard.Replicas.Count < Math.Min(memberCounts[shard.ShardId], collection.ReplicationFactor);
        var isBeingRepaired = shard.Move?.Kind is MoveKinds.Repair or MoveKinds.FillUp;
        return HasWorker(shard, workerId) || lacksMembers || isBeingRepaired;
    }
}
