using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>The goal of <c>worker disk-lost --wait</c>: the worker's shards have their members again.</summary>
/// <remarks>
/// A repair removes the dead member before it adds the new one, so an empty worker proves nothing. The goal does not
/// include verified copies, which workers without full snapshots never get.
/// </remarks>
internal sealed class ReplacementWait(Session session, ulong workerId)
{
    private readonly MoveFollower follower = new(session);

    // For each of the worker's shards, the number of members that the shard had with it.
    private readonly Dictionary<ulong, int> memberCounts = [];

    // Short shards that may or may not lack the worker's replica. The wait only reports them.
    private readonly HashSet<ulong> doubtfulShardIds = [];

    /// <summary>Finds the worker's shards and their sizes. Call it before the worker is retired.</summary>
    public static async Task<ReplacementWait> PrepareAsync(
        Session session, ulong workerId, CancellationToken cancellationToken)
    {
        var wait = new ReplacementWait(session, workerId);
        var before = await ClusterStateReader.FetchAsync(session, cancellationToken);
        foreach (var shard in before.Shards.Values.Where(shard => HasWorker(shard, workerId)))
        {
            wait.Include(shard);
        }

        // A worker that was gone already may have left shards.
        var worker = before.Workers.GetValueOrDefault(workerId);
        if (worker is null or { State: StatusWords.StateRetired or StatusWords.StateDown })
        {
            await wait.IncludeLeftShardsAsync(wasDrained: worker is { Draining: true }, cancellationToken);
        }

        return wait;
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
                ? (ExitCode.Done, await DescribeEndAsync(result, picture, token))
                : await follower.CheckCancelledAsync(unfinished, token);
        },
        StallReporter = new(
            async token => await ShortShards.FetchOutlookAsync(session, token) is { Length: > 0 } why ? [why] : [],
            TimeProvider.System),
    };

    private static bool HasWorker(ShardView shard, ulong workerId) =>
        shard.Replicas.Contains(workerId) || shard.Move?.SourceWorkerId == workerId;

    private void Include(ShardView shard) => memberCounts[shard.ShardId] = shard.Replicas.Union([workerId]).Count();

    private async Task IncludeLeftShardsAsync(bool wasDrained, CancellationToken cancellationToken)
    {
        // Read the shards last, so that they show a move that has left the plan by starting.
        var upcoming = await UpcomingMoves.FetchAsync(session, cancellationToken);
        var picture = await ClusterStateReader.FetchAsync(session, cancellationToken);
        var plannedIds = upcoming.Moves
            .Where(move => move.Kind == MoveKinds.FillUp)
            .Select(move => move.ShardId)
            .ToHashSet();
        var shards = picture.Shards.Values
            .Where(shard => !memberCounts.ContainsKey(shard.ShardId))
            .Where(shard => ShortShards.IsShort(picture, shard) || IsFillingUp(shard))
            .ToArray();
        var formerMembers = await ShortShards.FetchFormerMembersAsync(session, shards, cancellationToken);
        foreach (var shard in shards)
        {
            var formerIds = formerMembers.GetValueOrDefault(shard.ShardId);
            if (formerIds is not null && !formerIds.Contains(workerId))
            {
                continue;
            }

            // A drain replaces a replica before it removes it, and a member that left later may be the missing one.
            var lacksThisWorker = !wasDrained && formerIds?[^1] == workerId;
            if (IsFillingUp(shard) || lacksThisWorker)
            {
                Include(shard);
            }
            else
            {
                doubtfulShardIds.Add(shard.ShardId);
            }
        }

        bool IsFillingUp(ShardView shard) => shard.Move?.Kind == MoveKinds.FillUp || plannedIds.Contains(shard.ShardId);
    }

    private async Task<string> DescribeEndAsync(
        ChangeCommand.Result result, ClusterPicture picture, CancellationToken cancellationToken)
    {
        var shortCount = picture.Shards.Values
            .Count(shard => doubtfulShardIds.Contains(shard.ShardId) && ShortShards.IsShort(picture, shard));
        if (shortCount == 0)
        {
            return result.FinalMessage;
        }

        var outlook = await ShortShards.FetchOutlookAsync(session, cancellationToken);
        return ($"{result.Message}. Replicas are still missing in {Plural.Of(shortCount, "shard")}, "
            + $"and may be this worker's. {outlook}").TrimEnd();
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
