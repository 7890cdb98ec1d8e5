using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports the folders that a worker keeps because it was away when their collection was deleted.</summary>
internal sealed class LeftFolderChecker : WorkerChecker
{
    public override string Name => "deleted-shard-folders";

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (worker is not { IsRetired: false, LeftFolders: { } left })
        {
            return null;
        }

        var collections = left.Folders.GroupBy(folder => folder.Collection, folder => InvariantText.Of($"shard-{folder.ShardId}"))
            .Select(folders => $"collection {QuotedText.Of(folders.Key)} ({string.Join(", ", folders)})");
        var rest = left.Folders.Length < LeftFolders.MaxFolders ? "" : ", and perhaps of more";
        return new Violation(
            Severity.Warning,
            $"{DescribeWorker(worker)} was away during a deletion, and keeps the folders of {string.Join(" and ", collections)}{rest}",
            "delete these folders from the worker's data directory; the worker no longer opens them")
        {
            // UntilUnixMs is 0 until the worker has returned.
            Outlook = left.UntilUnixMs == 0
                ? "If the worker returns without a restart, it deletes them itself."
                : $"The driver cannot see folders, so it reports them until {Wording.FormatTime(left.UntilUnixMs)}.",
        };
    }
}
