using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Platform.Processes;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.TextFormats;
using Priority = Vectron.PlacementDriver.Platform.Processes.SystemdJournal.Priority;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>
/// Writes the output of <c>scrub --follow</c>. Text output shows each finding once, and a periodic summary with the
/// totals and the pauses. A finding that persists is shown again after the summary.
/// </summary>
/// <remarks>
/// JSON output has one line per report, and every other line goes to standard error. Its summary omits the totals.
/// </remarks>
internal sealed class ScrubLog(bool asJson, TimeProvider time) : IScrubLog
{
    private static readonly TimeSpan SummaryInterval = TimeSpan.FromMinutes(10);

    // The findings that are not written again in this period. Each summary ends a period.
    private readonly HashSet<(ulong? ShardId, ulong WorkerId, CopyStatus Status)> shownFindings = [];

    // The descriptions that WritePauses was last given.
    private List<string> pauses = [];

    // When the last summary was written; null before the first summary.
    private long? summaryTimestamp;

    // Whether a failure was written and no round has succeeded since.
    private bool isFailing;

    // The sums for the next summary.
    private (long Shards, long Vectors, long Findings) totals;

    /// <summary>Whether each summary warns that the <see cref="ScrubMemory"/> is full.</summary>
    public bool IsMemoryFull { get; set; }

    /// <summary>Writes the results of a round.</summary>
    public void Write(ScrubOutcome report)
    {
        var failure = report.MarkFailure ?? report.RecordFailure;
        if (failure is not null)
        {
            WriteFailure($"the driver could not record a scrub: {failure}");
        }
        else if (isFailing)
        {
            isFailing = false;
            CommandOutput.WriteNote("vectron-pd: the driver answers again");
        }

        if (!asJson)
        {
            var findings = GetFindings(report);
            WriteNewFindings(findings);
            AddToTotals(report, findings.Length);
        }
        else if (report.Shards > 0)
        {
            CommandOutput.ShowAsJsonLine(new ScrubReport(report));
        }

        var isSummaryDue = summaryTimestamp is null || time.GetElapsedTime(summaryTimestamp.Value) >= SummaryInterval;
        if (isSummaryDue)
        {
            WriteSummary();
            StartNewPeriod();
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
        foreach (var newPause in pauses.Except(earlier))
        {
            WriteWarning(newPause);
        }

        var endedPauses = earlier.Except(pauses);
        if (endedPauses.Any())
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

    private static ImmutableArray<CopyResult> GetFindings(ScrubOutcome report)
    {
        var findings = report.Copies.RemoveAll(copy => copy.Status == CopyStatus.Ok);
        if (report.Break is not null)
        {
            // A broken connection stopped the scrub. Omit the unchecked copies, because the message about the resulting
            // pause explains them.
            return findings.RemoveAll(copy => copy.Status == CopyStatus.Unchecked);
        }

        return findings;
    }

    private void WriteNewFindings(ImmutableArray<CopyResult> findings)
    {
        foreach (var copy in findings)
        {
            // An unchecked copy is remembered without its shard, so a worker that does not answer gets only one line.
            ulong? shardId = copy.Status == CopyStatus.Unchecked ? null : copy.ShardId;
            var isNew = shownFindings.Add((shardId, copy.WorkerId, copy.Status));
            if (isNew)
            {
                var markNote = copy.Marked ? "; it is now incomplete" : "";
                WriteWarning(copy.Describe() + markNote);
            }
        }
    }

    private void AddToTotals(ScrubOutcome report, int findingCount)
    {
        var checkedCopies = report.Copies.Where(copy => copy.Status != CopyStatus.Unchecked);
        totals.Shards += checkedCopies.DistinctBy(copy => copy.ShardId).Count();
        totals.Vectors += report.Sampled;
        totals.Findings += findingCount;
    }

    private void WriteSummary()
    {
        if (!asJson)
        {
            WriteLine($"shards scrubbed: {totals.Shards}, vectors sampled: {totals.Vectors}, "
                + $"copies that were not ok: {totals.Findings}");
        }

        pauses.ForEach(WriteWarning);
        if (IsMemoryFull)
        {
            WriteWarning("warning: the memory for ids is full, so some shards are not searched for older vectors");
        }
    }

    private void StartNewPeriod()
    {
        // The first summary directly follows the first round, which is too soon to show the findings again.
        var isFirstSummary = summaryTimestamp is null;
        if (!isFirstSummary)
        {
            shownFindings.Clear();
        }

        summaryTimestamp = time.GetTimestamp();
        totals = default;
    }

    private void WriteWarning(string line) => WriteLine(line, Priority.Warning);

    private void WriteLine(string line, Priority priority = Priority.Info)
    {
        var writer = asJson ? Console.Error : Console.Out;
        var goesToJournal = asJson ? SystemdJournal.HasStandardError : SystemdJournal.HasStandardOutput;
        var text = VisibleText.EscapeMultiline(line);
        writer.WriteLine(goesToJournal ? SystemdJournal.Mark(text, priority) : text);
    }
}
