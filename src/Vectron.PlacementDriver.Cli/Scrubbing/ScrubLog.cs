using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Writes the output of <c>scrub --follow</c>. Text output shows each finding once, and a periodic summary. A finding
/// that persists is shown again after the summary. JSON output has one line per report, and messages about
/// <see cref="ScrubPauses"/> go to standard error.
/// </summary>
internal sealed class ScrubLog(bool asJson, TimeProvider time)
{
    private static readonly TimeSpan SummaryInterval = TimeSpan.FromMinutes(10);

    private readonly HashSet<(ulong ShardId, ulong WorkerId, CopyStatus Status)> shownFindings = [];
    private List<string> pauses = [];
    private long? summaryTimestamp;
    private bool isFailing;
    private (long Shards, long Vectors, long Findings) totals;

    /// <summary>Writes the results of a round.</summary>
    public void Write(ScrubReport report)
    {
        if ((report.MarkFailure ?? report.RecordFailure) is { } failure)
        {
            WriteFailure($"the driver could not record a scrub: {failure}");
        }
        else if (isFailing)
        {
            isFailing = false;
            CommandOutput.WriteError("the driver answers again");
        }

        if (!asJson)
        {
            WriteText(report);
        }
        else if (report.Shards > 0)
        {
            CommandOutput.ShowAsJsonLine(report);
        }

        if (summaryTimestamp is not { } last || time.GetElapsedTime(last) >= SummaryInterval)
        {
            WriteSummary();
        }
    }

    /// <summary>
    /// Takes the pauses that are in force, and writes what has changed. During a pause, the scrub skips some workers or
    /// a collection, because a search may have crashed a worker.
    /// </summary>
    public void WritePauses(IEnumerable<string> current)
    {
        var earlier = pauses;
        pauses = [.. current];
        pauses.Except(earlier).ToList().ForEach(WriteLine);
        if (earlier.Except(pauses).Any())
        {
            WriteLine($"a pause has ended; pauses left: {pauses.Count}");
        }
    }

    /// <summary>Writes a failure, unless one was already written since the last successful round.</summary>
    public void WriteFailure(string problem)
    {
        if (!isFailing)
        {
            isFailing = true;
            CommandOutput.WriteError($"warning: {problem}; the scrub goes on");
        }
    }

    private void WriteText(ScrubReport report)
    {
        var findings = report.Copies.RemoveAll(copy => copy.Status == CopyStatus.Ok);
        if (report.Break is not null)
        {
            // A broken connection stopped the scrub. Omit the unchecked copies, because the message about the resulting
            // pause explains them.
            findings = findings.RemoveAll(copy => copy.Status == CopyStatus.Unchecked);
        }

        foreach (var copy in findings)
        {
            // Unchecked copies share the shard id 0, so a worker that does not answer gets only one line.
            var shardId = copy.Status == CopyStatus.Unchecked ? 0 : copy.ShardId;
            var isNew = shownFindings.Add((shardId, copy.WorkerId, copy.Status));
            if (isNew)
            {
                WriteLine(copy.Describe() + (copy.Marked ? "; it is marked" : ""));
            }
        }

        var shards = report.Copies.Where(copy => copy.Status != CopyStatus.Unchecked).DistinctBy(copy => copy.ShardId);
        totals = (totals.Shards + shards.Count(), totals.Vectors + report.Sampled, totals.Findings + findings.Length);
    }

    private void WriteSummary()
    {
        if (!asJson)
        {
            WriteLine($"shards scrubbed: {totals.Shards}, vectors sampled: {totals.Vectors}, "
                + $"copies that were not ok: {totals.Findings}");
        }

        pauses.ForEach(WriteLine);

        // The first summary directly follows the first round, which is too soon to show the findings again.
        if (summaryTimestamp is not null)
        {
            shownFindings.Clear();
        }

        (summaryTimestamp, totals) = (time.GetTimestamp(), default);
    }

    private void WriteLine(string line) =>
        (asJson ? Console.Error : Console.Out).WriteLine(VisibleText.EscapeMultiline(line));
}
