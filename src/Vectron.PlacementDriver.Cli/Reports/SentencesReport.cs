using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>An answer in sentences, with the underlying numbers for scripts.</summary>
/// <param name="Sentences">The human-readable answer.</param>
/// <param name="Answer">The driver's whole answer, as a type that <see cref="ReportJson"/> lists.</param>
internal sealed record SentencesReport(ImmutableArray<string> Sentences, object Answer) : Report
{
    /// <inheritdoc/>
    public override ExitCode ExitCode => Code;

    private ExitCode Code { get; init; } = ExitCode.Done;

    /// <summary>Creates the report that explains a shard's placement.</summary>
    public static SentencesReport Of(ExplainShardResponse answer) => new(
        [
            .. answer.Sentences,
            .. answer.Decisions.Select(decision => $"  {decision.Decider}: {decision.Verdict}, {decision.Sentence}"),
        ],
        new ExplainAnswer(
            answer.Revision,
            [.. answer.Decisions.Select(decision => new DecisionRow(decision.Decider, decision.Verdict, decision.Sentence))]));

    /// <summary>Creates the report that says whether workers may stop. The exit code gives the same answer.</summary>
    public static SentencesReport Of(CanStopResponse answer) => new(
        [.. answer.Sentences],
        new CanStopAnswer(
            answer.CanStop,
            [.. answer.WorkerIds],
            answer.Shards,
            answer.ShardsLosingQuorum,
            answer.ShardsLosingRedundancy,
            answer.ShardsWithoutQuorumAlready,
            answer.ShardsWithoutRefill,
            [.. answer.LosingQuorum],
            answer.Revision))
    {
        Code = answer.CanStop ? ExitCode.Done : ExitCode.No,
    };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var sentence in Sentences)
        {
            console.WriteLine(sentence);
        }
    }

    /// <summary>The answer of <c>explain</c>.</summary>
    internal sealed record ExplainAnswer(long Revision, ImmutableArray<DecisionRow> Decisions);

    /// <summary>One decider's verdict on a worker.</summary>
    internal sealed record DecisionRow(string Decider, string Verdict, string Sentence);

    /// <summary>The answer of <c>can-stop</c>.</summary>
    internal sealed record CanStopAnswer(
        bool CanStop,
        ImmutableArray<string> WorkerIds,
        int Shards,
        int ShardsLosingQuorum,
        int ShardsLosingRedundancy,
        int ShardsWithoutQuorumAlready,
        int ShardsWithoutRefill,
        ImmutableArray<ulong> LosingQuorum,
        long Revision);
}
