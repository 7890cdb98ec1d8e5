using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Warns about shards that have too many replicas on one host. Placement knows only zones and racks, so the operator
/// must make each host a rack. A cluster that lies wholly on one host gets no warning.
/// </summary>
internal sealed class HostSpreadChecker : ShardChecker
{
    private const int HostsToSurviveFailure = 3;

    public override CheckDefinition Definition => Checks.HostSpread;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        // A moving shard has an extra replica for a while, which may share the host of the one that it replaces.
        var shard = tally.Shard;
        var hasTemporaryReplica = shard.Move is not null && shard.Replicas.Length > shard.ReplicationFactor;
        return !hasTemporaryReplica && context.Hosts.FindCriticalHost(shard) is not null;
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        "too many replicas on one host";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var host = context.Hosts.FindCriticalHost(context.Snapshot.Shards[shardIds[0]])!;
        var addHost = context.Hosts.Count < HostsToSurviveFailure ? "add workers on a third host, and " : "";
        var advice = $"{addHost}set VECTRON_RACK on each worker to the name of its host (see docs/hosts.md)";
        return ShardsHave(
            Severity.Warning,
            shardIds,
            $"too many replicas on one host, such as {QuotedText.Of(host)}, and would stop if that host failed",
            context.Advice.PrependRemedyIfUnmovable(shardIds, advice));
    }
}
