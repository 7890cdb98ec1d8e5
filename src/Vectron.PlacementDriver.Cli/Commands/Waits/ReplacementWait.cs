using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>
/// The goal of <c>worker disk-lost --wait</c>: the worker's shards have their members again, and the new ones are
/// complete.
/// </summary>
/// <remarks>A repair removes the dead member before it adds the new one, so an empty worker proves nothing.</remarks>
internal sealed class ReplacementWait(Session session, ulong workerId)
{
    private readonly MoveFollower follower = new(session);
    private readonly StuckShards stuckShards = new(session);
    private readonly NewCopies newCopies = new(session, new() { All = true }, TimeProvider.System);

    // For each of the worker's shards, the number of members that the shard had with it.
    private readonly Dictionary<ulong, int> memberCounts = [];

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
            await wait.IncludeLeftShardsAsync(before, cancellationToken);
        }

        return wait;
    }

    /// <summary>Adds this wait to the command's result.</summary>
    public ChangeCommand.Result AddTo(ChangeCommand.Result result) => result with
    {
        CountRemaining = picture => FindUnfinished(picture).Length,
        CheckGoal = (picture, token) => CheckGoalAsync(picture, result, token),
        StallReporter = new(
            async token => await ShortShards.FetchOutlookAsync(session, token) is { Length: > 0 } why ? [why] : [],
            TimeProvider.System),
    };

    private static bool HasWorker(ShardView shard, ulong workerId) =>
        shard.Replicas.Contains(workerId) || shard.Move?.SourceWorkerId == workerId;

    private static bool IsBeingRepaired(ShardView shard) => shard.Move?.Kind is MoveKinds.Repair or MoveKinds.FillUp;

    private void Include(ShardView shard) => memberCounts[shard.ShardId] = shard.Replicas.Union([workerId]).Count();

    private async Task IncludeLeftShardsAsync(ClusterPicture picture, CancellationToken cancellationToken)
    {
        await newCopies.ReadIfDueAsync(cancellationToken);
        var shards = picture.Shards.Values
            .Where(shard => !memberCounts.ContainsKey(shard.ShardId))
            .Where(shard =>
                ShortShards.IsShort(picture, shard) || IsBeingRepaired(shard) || newCopies.HasUnproven(shard))
            .ToArray();
        var formerMembers = await ShortShards.FetchFormerMembersAsync(session, shards, cancellationToken);
        foreach (var shard in shards)
        {
            // If the former members are unknown, the worker may be one of them.
            if (formerMembers.GetValueOrDefault(shard.ShardId)?.Contains(workerId) != false)
            {
                Include(shard);
            }
        }
    }

    private async Task<(ExitCode Code, string Message)?> CheckGoalAsync(
        ClusterPicture picture, ChangeCommand.Result result, CancellationToken token)
    {
        var lacking = FindShards(picture).Where(shard => LacksMembers(picture, shard)).ToArray();
        follower.Observe(picture, lacking);
        if (await follower.CheckCancelledAsync(lacking, token) is { } withdrawal)
        {
            return withdrawal;
        }

        // The copies are listed only between repairs, because that is costly in a large cluster.
        var hasReadCopies = !lacking.Any(IsBeingRepaired) && await newCopies.ReadIfDueAsync(token);
        var unfinished = FindUnfinished(picture);
        if (unfinished.Length == 0)
        {
            return hasReadCopies ? (ExitCode.Done, result.FinalMessage) : null;
        }

        var copyObstacles = newCopies.FindObstacles(unfinished.Except(lacking));
        return await stuckShards.CheckAsync(lacking, copyObstacles, token) is { } obstacle
            ? (ExitCode.No, $"{result.Message}. Not all its replicas have a complete replacement: {obstacle}")
            : null;
    }

    private IEnumerable<ShardView> FindShards(ClusterPicture picture) => memberCounts.Keys
        .Select(id => picture.Shards.GetValueOrDefault(id))
        .OfType<ShardView>()
        .Where(shard => !shard.Retiring && picture.Collections.ContainsKey(shard.Collection));

    private ShardView[] FindUnfinished(ClusterPicture picture) =>
        [.. FindShards(picture).Where(shard => LacksMembers(picture, shard) || newCopies.HasUnproven(shard))];

    private bool LacksMembers(ClusterPicture picture, ShardView shard)
    {
        // A shard that was already short of its factor need not become better than it was.
        var wanted = Math.Min(memberCounts[shard.ShardId], picture.Collections[shard.Collection].ReplicationFactor);
        return HasWorker(shard, workerId) || shard.Replicas.Count < wanted || IsBeingRepaired(shard);
    }
}
