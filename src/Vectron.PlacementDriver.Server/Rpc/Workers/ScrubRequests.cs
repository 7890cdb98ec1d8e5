using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Wire = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Converts the results of a scrub to a command.</summary>
internal static class ScrubRequests
{
    /// <summary>Converts a request. The command is not validated yet.</summary>
    public static RecordScrub ToCommand(Wire.RecordScrubRequest request) =>
        new([.. request.Shards.Select(ToShard)]);

    private static ScrubbedShard ToShard(Wire.ScrubbedShard shard)
    {
        var result = shard.Result is null ? null : ToResult(shard.Result);
        var scrubbed = new ScrubbedShard(
            shard.ShardId, shard.Epoch, [.. shard.CheckedWorkerIds], [.. shard.PoorIndexWorkerIds], result);
        return scrubbed.WithMisses(ToStorable(shard.MissedVectors), ToStorable(shard.SettledVectors));
    }

    private static ImmutableArray<MissedVector> ToStorable(IEnumerable<Wire.MissedVector> vectors) =>
    [
        .. vectors
            .Where(vector => KeepIfStorable(vector.VectorId) is not null)
            .Select(vector => new MissedVector(vector.WorkerId, vector.VectorId)),
    ];

    private static ScrubResult ToResult(Wire.ScrubResult message)
    {
        var start = message.Start ?? new Wire.ScrubStart();
        var result = new ScrubResult(
            start.Revision,
            start.AppliedIndex,
            [.. message.Findings.Select(ToFinding)],
            [.. message.Differences.Select(ToDifference)]);
        return message.Empty ? result with { IsEmpty = true } : result;
    }

    private static CopyFinding ToFinding(Wire.CopyFinding message)
    {
        var finding = new CopyFinding(
            message.WorkerId, (CopyVerdict)message.Verdict, message.HeldPercent, KeepIfStorable(message.VectorId));
        return finding.WithRisk(message.OnlyLacks, message.AtRiskPerMille);
    }

    private static CopyDifference ToDifference(Wire.CopyDifference message)
    {
        var difference = new CopyDifference(message.WorkerId, message.HolderId, KeepIfStorable(message.VectorId));
        return message.HasHeldPercent ? difference with { HeldPercent = message.HeldPercent } : difference;
    }

    private static string? KeepIfStorable(string vectorId)
    {
        var isStorable = vectorId.Length is > 0 and <= MissingVector.MaxIdLength;
        return isStorable ? vectorId : null;
    }
}
