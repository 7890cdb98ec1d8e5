using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>
/// The goal of <c>placement set --wait</c> once the surplus replicas are gone: every shard has its factor, on workers
/// that the rules allow, and its new copies are complete.
/// </summary>
internal sealed class RulesWait(Session session, SetPlacementRequest request, MoveFollower follower, TimeProvider time)
{
    private readonly StuckShards stuckShards = new(session);
    private readonly NewCopies newCopies = new(session, new() { Collection = request.Collection }, time);

    /// <summary>Describes the wait for <see cref="ChangeWaiter"/>.</summary>
    public ChangeCommand.Result ToResult() => new(
        Message: "the rules are set",
        ProgressLabel: $"shards of {request.Collection} to move or fill",
        CountRemaining: picture =>
            GetShards(picture).Count(shard => NeedsMove(picture, shard) || newCopies.HasUnproven(shard)))
    {
        FindAbortReason = picture =>
            picture.Collections.ContainsKey(request.Collection) ? null : $"{request.Collection} was deleted",
        CheckGoal = CheckGoalAsync,
        ShowsEstimate = true,
    };

    /// <summary>Whether the current rules demand at least what the wanted ones do.</summary>
    internal static bool StillApply(PlacementRules wanted, PlacementRules current)
    {
        var keepsAllowedZones = wanted.UseZones.Count == 0
            || (current.UseZones.Count > 0 && current.UseZones.All(wanted.UseZones.Contains));
        return keepsAllowedZones
            && wanted.ReplicationFactor == current.ReplicationFactor
            && wanted.AvoidZones.All(current.AvoidZones.Contains)
            && wanted.RequiredCapabilities.All(current.RequiredCapabilities.Contains);
    }

    private static bool IsForRules(string? kind) => kind is MoveKinds.Rule or MoveKinds.FillUp or MoveKinds.Trim;

    private static bool IsMovingForRules(ShardView shard) => IsForRules(shard.Move?.Kind);

    private async Task<(ExitCode Code, string Message)?> CheckGoalAsync(
        ClusterPicture picture, CancellationToken cancellationToken)
    {
        var shards = GetShards(picture);
        follower.Observe(picture, shards.Where(IsMovingForRules));
        if (await follower.FetchUpcomingIfDueAsync(cancellationToken) is not { } upcoming)
        {
            return null;
        }

        if (await FetchRulesAsync(cancellationToken) is not { } rules)
        {
            return (ExitCode.Refused, $"{request.Collection} was deleted");
        }

        if (!StillApply(request.Rules, rules))
        {
            return (ExitCode.Refused, $"somebody else has changed the rules of {request.Collection}: "
                + $"see {ShellCommand.Of("placement show", request.Collection)}");
        }

        if (follower.FindLostMove(shards, upcoming) is { } reason)
        {
            return (ExitCode.Refused, reason);
        }

        var needingMoves = Array.FindAll(shards, shard => NeedsMove(picture, shard));
        var hasReadCopies = !shards.Any(IsMovingForRules) && await newCopies.ReadIfDueAsync(cancellationToken);
        var copyObstacles = newCopies.FindObstacles(shards.Except(needingMoves));
        if (needingMoves.Length == 0 && copyObstacles.Length == 0)
        {
            return hasReadCopies ? (ExitCode.Done, "") : null;
        }

        return await stuckShards.CheckAsync(needingMoves, copyObstacles, cancellationToken) is { } obstacle
            ? (ExitCode.No, $"the rules are set, but not met: {obstacle}")
            : null;
    }

    // Null if the collection was deleted after the watch had sent its state.
    private async Task<PlacementRules?> FetchRulesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var question = new GetPlacementRequest { Collection = request.Collection };
            return (await session.Admin.GetPlacementAsync(question, null, cancellationToken)).Value;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }

    private bool NeedsMove(ClusterPicture picture, ShardView shard)
    {
        // Any other move has an extra replica for a while.
        var hasSurplus = shard.Move is null && shard.Replicas.Count > request.Rules.ReplicationFactor;
        return IsMovingForRules(shard)
            || hasSurplus
            || shard.Replicas.Count < request.Rules.ReplicationFactor
            || !shard.Replicas.All(id => picture.Workers.TryGetValue(id, out var worker) && IsAllowed(worker));
    }

    private bool IsAllowed(WorkerView worker)
    {
        var rules = request.Rules;

        // A retired worker stays a member until it is replaced, but it holds no replica.
        return worker.State != StatusWords.StateRetired
            && rules.RequiredCapabilities.All(worker.Capabilities.Contains)
            && (rules.UseZones.Count == 0 || rules.UseZones.Contains(worker.Zone))
            && !rules.AvoidZones.Contains(worker.Zone);
    }

    private ShardView[] GetShards(ClusterPicture picture) =>
        [.. picture.Shards.Values.Where(shard => shard.Collection == request.Collection && !shard.Retiring)];
}
