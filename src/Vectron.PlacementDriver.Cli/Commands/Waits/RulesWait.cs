using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>
/// The goal of <c>placement set --wait</c> once the surplus replicas are gone: every shard has its factor, on workers
/// that the rules allow. If no move can start, the wait succeeds, and <see cref="Leftovers"/> says what is left.
/// </summary>
internal sealed class RulesWait(Session session, SetPlacementRequest request, MoveFollower follower, TimeProvider time)
{
    // Since when work is left, but none of it runs or is planned.
    private long? idleSinceTimestamp;

    /// <summary>What the driver could not move and why; empty if the goal is reached.</summary>
    public IReadOnlyList<string> Leftovers { get; private set; } = [];

    /// <summary>Describes the wait for <see cref="ChangeWaiter"/>.</summary>
    public ChangeCommand.Result ToResult() => new(
        Message: "the rules are set",
        ProgressLabel: $"moves of {request.Collection}",
        CountRemaining: picture => GetShards(picture).Count(IsMovingForRules))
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
                + $"see 'vectron-pd placement show {request.Collection}'");
        }

        if (follower.FindLostMove(shards, upcoming) is { } reason)
        {
            return (ExitCode.Refused, reason);
        }

        if (shards.Any(IsMovingForRules) || HasMoveToStart(shards, upcoming))
        {
            idleSinceTimestamp = null;
            return null;
        }

        return await HasSettledAsync(cancellationToken) ? (ExitCode.Done, "") : null;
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

    private static bool HasMoveToStart(ShardView[] shards, UpcomingMoves upcoming)
    {
        var shardIds = shards.Select(shard => shard.ShardId).ToHashSet();
        return upcoming.Moves.Any(move =>
            shardIds.Contains(move.ShardId) && IsForRules(move.Kind) && upcoming.FindHold(move.Kind) is null);
    }

    // Whether the goal is reached, or the rest cannot start.
    private async Task<bool> HasSettledAsync(CancellationToken cancellationToken)
    {
        // Read the shards last, so that they show every move that the findings count on.
        var status = await session.FetchStatusAsync(cancellationToken);
        var shards = GetShards(await ClusterStateReader.FetchAsync(session, cancellationToken));
        Leftovers = [.. DescribeLeftovers(shards, status.Health?.Findings ?? [])];

        // A shard that moves for another reason may get its move afterwards.
        if (shards.Any(shard => IsMovingForRules(shard) || (Leftovers.Count > 0 && shard.Move is not null)))
        {
            idleSinceTimestamp = null;
            return false;
        }

        if (Leftovers.Count == 0 || follower.StartedCount == 0)
        {
            return true;
        }

        // After a move, the shard's next one may need a heartbeat. A cancelled move ends the wait in another way.
        idleSinceTimestamp ??= time.GetTimestamp();
        var hasCancelledMove = shards.Any(shard => follower.CancelledShardIds.Contains(shard.ShardId));
        return !hasCancelledMove && time.GetElapsedTime(idleSinceTimestamp.Value) >= MoveFollower.Patience;
    }

    private IEnumerable<string> DescribeLeftovers(ShardView[] shards, IEnumerable<HealthFinding> findings)
    {
        var shortCount = shards.Count(shard => shard.Replicas.Count < request.Rules.ReplicationFactor);
        if (shortCount > 0)
        {
            var why = findings.FirstOrDefault(finding => finding.Check == Checks.ShardsUnderReplicated.Name)?.Outlook;
            yield return $"replicas are still missing in {Plural.Of(shortCount, "shard")}. {why}".TrimEnd();
        }

        var shardIds = shards.Select(shard => shard.ShardId).ToHashSet();
        var hasRules = request.Rules is not { RequiredCapabilities: [], UseZones: [], AvoidZones: [] };
        foreach (var finding in findings.Where(finding => finding.Check == Checks.CollectionRules.Name))
        {
            var mayOmitShards = hasRules && finding.Count > finding.ShardIds.Count;
            if (mayOmitShards || shardIds.Overlaps(finding.ShardIds))
            {
                yield return $"{finding.Problem}. {finding.Outlook}".TrimEnd();
            }
        }
    }

    private ShardView[] GetShards(ClusterPicture picture) =>
        [.. picture.Shards.Values.Where(shard => shard.Collection == request.Collection && !shard.Retiring)];
}
