using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>A report that consists of lines of text, plus the underlying data for scripts.</summary>
/// <param name="Sentences">The human-readable lines.</param>
/// <param name="Answer">The data for the JSON output. Its type must be registered in <see cref="ReportJson"/>.</param>
internal sealed record SentencesReport(ImmutableArray<string> Sentences, object Answer) : Report
{
    /// <inheritdoc/>
    public override ExitCode ExitCode => ResultCode;

    private ExitCode ResultCode { get; init; } = ExitCode.Done;

    /// <summary>Creates the report that explains a shard's placement.</summary>
    public static SentencesReport Of(ExplainShardResponse response)
    {
        var decisions = response.Decisions
            .Select(decision => new DecisionRow(decision.Decider, decision.Verdict, decision.Sentence))
            .ToImmutableArray();
        var decisionLines = decisions.Select(row => $"  {row.Decider}: {row.Verdict}, {row.Sentence}");
        var answer = new ExplainResult(response.Revision, decisions);
        return new SentencesReport([.. response.Sentences, .. decisionLines], answer);
    }

    /// <summary>
    /// Creates the report on whether workers can be stopped safely. The exit code also indicates the result.
    /// </summary>
    public static SentencesReport Of(CanStopResponse response)
    {
        var answer = new CanStopResult(
            response.CanStop,
            [.. response.WorkerIds],
            response.Shards,
            response.ShardsLosingQuorum,
            response.ShardsLosingRedundancy,
            response.ShardsWithoutQuorumAlready,
            response.ShardsWithoutRefill,
            GetIdsLosingQuorum(response),
            response.Revision,
            response.ShardsLosingLastCopy);
        var exitCode = response.CanStop ? ExitCode.Done : ExitCode.No;
        return new SentencesReport([.. response.Sentences], answer) { ResultCode = exitCode };
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var line in Sentences)
        {
            console.WriteLine(line);
        }
    }

    private static ImmutableArray<ulong> GetIdsLosingQuorum(CanStopResponse response)
    {
        // The driver uses the list LosingQuorum for two purposes. If no shard loses its quorum, the list names the
        // shards that lose their last complete copy instead.
        var countLosingQuorum = response.ShardsLosingQuorum;
        return countLosingQuorum > 0 ? [.. response.LosingQuorum] : [];
    }

    /// <summary>The JSON data of the <c>explain</c> command.</summary>
    internal sealed record ExplainResult(long Revision, ImmutableArray<DecisionRow> Decisions);

    /// <summary>The verdict of one placement rule (decider) on a worker, and the reason for it.</summary>
    internal sealed record DecisionRow(string Decider, string Verdict, string Sentence);

    /// <summary>The JSON data of the <c>can-stop</c> command.</summary>
    /// <param name="CanStop">Whether the workers can be stopped safely.</param>
    /// <param name="WorkerIds">The workers that would be stopped.</param>
    /// <param name="Shards">The number of shards with a replica on these workers.</param>
    /// <param name="ShardsLosingQuorum">The number of shards that would lose their quorum.</param>
    /// <param name="ShardsLosingRedundancy">The number of shards that would lose redundancy.</param>
    /// <param name="ShardsWithoutQuorumAlready">The number of shards that already have no quorum.</param>
    /// <param name="ShardsWithoutRefill">
    /// The number of shards whose stopped replicas could not be replaced on other workers.
    /// </param>
    /// <param name="LosingQuorum">The ids of up to 1,000 shards that would lose their quorum.</param>
    /// <param name="Revision">The revision of the cluster state that the report describes.</param>
    /// <param name="ShardsLosingLastCopy">The number of shards that would have no complete copy on a live worker.</param>
    internal sealed record CanStopResult(
        bool CanStop,
        ImmutableArray<string> WorkerIds,
        int Shards,
        int ShardsLosingQuorum,
        int ShardsLosingRedundancy,
        int ShardsWithoutQuorumAlready,
        int ShardsWithoutRefill,
        ImmutableArray<ulong> LosingQuorum,
        long Revision,
        int ShardsLosingLastCopy);
}
