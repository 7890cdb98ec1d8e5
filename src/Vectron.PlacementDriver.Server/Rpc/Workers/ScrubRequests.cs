using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Upgrades;
using Wire = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Converts the results of a scrub to a command.</summary>
internal static class ScrubRequests
{
    /// <summary>Converts a request. The command is not validated yet.</summary>
    public static RecordScrub ToCommand(Wire.RecordScrubRequest request, int featureLevel) => new(
    [
        .. request.Shards.Select(shard => new ScrubbedShard(
            shard.ShardId,
            shard.Epoch,
            [.. shard.CheckedWorkerIds],
            [.. shard.PoorIndexWorkerIds],
            shard.Result is { } result ? ConvertForLevel(result, featureLevel) : null)),
    ]);

    private static ScrubResult ConvertForLevel(Wire.ScrubResult result, int featureLevel)
    {
        var isRecordedAsEmpty = result.Empty && featureLevel >= FeatureLevels.EmptiedShards;
        return isRecordedAsEmpty ? Convert(result) with { IsEmpty = true } : Convert(result);
    }

    private static ScrubResult Convert(Wire.ScrubResult result) => new(
        result.Start?.Revision ?? 0,
        result.Start?.AppliedIndex ?? 0,
        [.. result.Findings.Select(finding => new CopyFinding(finding.WorkerId, (CopyVerdict)finding.Verdict, finding.HeldPercent, KeepIfStorable(finding.VectorId)))],
        [.. result.Differences.Select(difference => new CopyDifference(difference.WorkerId, difference.HolderId, KeepIfStorable(difference.VectorId)))]);

    private static string? KeepIfStorable(string vectorId) => vectorId.Length is > 0 and <= MissingVector.MaxIdLength ? vectorId : null;
}
