using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// The output of <c>scrub --follow</c>. People get each finding when it is new, and a summary now and then, after which findings
/// that persist appear again. Scripts get every report, as one line of JSON.
/// </summary>
internal sealed class ScrubLog(bool asJson, TimeProvider time)
{
    private static readonly TimeSpan SummaryInterval = TimeSpan.FromMinutes(10);

    private readonly HashSet<(ulong ShardId, ulong WorkerId, CopyStatus Status)> shownFindings = [];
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
    }

    /// <summary>Writes the first of a series of failures.</summary>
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
        var findings = report.Copies.Where(copy => copy.Status != CopyStatus.Ok).ToArray();

        // A worker that does not answer gets one line for all its shards.
        foreach (var copy in findings.Where(copy => shownFindings.Add((copy.Status == CopyStatus.Unchecked ? 0 : copy.ShardId, copy.WorkerId, copy.Status))))
        {
            Console.Out.WriteLine(VisibleText.EscapeMultiline(copy.Describe() + (copy.Marked ? "; it is marked" : "")));
        }

        totals = (totals.Shards + report.Shards, totals.Vectors + report.Sampled, totals.Findings + findings.Length);
        if (summaryTimestamp is not { } last || time.GetElapsedTime(last) >= SummaryInterval)
        {
            Console.Out.WriteLine($"shards scrubbed: {totals.Shards}, vectors sampled: {totals.Vectors}, copies that were not ok: {totals.Findings}");
            if (summaryTimestamp is not null)
            {
                shownFindings.Clear();
            }

            (summaryTimestamp, totals) = (time.GetTimestamp(), default);
        }
    }
}
