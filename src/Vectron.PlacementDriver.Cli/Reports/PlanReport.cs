using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The replica moves that the driver plans to make.</summary>
/// <param name="Revision">The revision of the cluster state that the plan is based on.</param>
/// <param name="Hash">Identifies the plan for <c>plan apply</c>; empty if the plan cannot be applied.</param>
/// <param name="Total">The total number of planned moves.</param>
/// <param name="Partial">Whether planning stopped early, so that more moves may be needed.</param>
/// <param name="Sentences">The human-readable summary.</param>
/// <param name="Moves">Up to 1,000 planned moves, most urgent first.</param>
internal sealed record PlanReport(
    long Revision, string Hash, int Total, bool Partial, ImmutableArray<string> Sentences, ImmutableArray<PlanReport.PlannedMove> Moves) : Report
{
    private const int MaxListedWorkers = 5;

    /// <summary>What the plan assumes, such as "worker 1 were draining"; empty for a plan of the real state.</summary>
    private string Assumptions { get; init; } = "";

    private IReadOnlyList<string> WaitReasons { get; init; } = [];

    /// <summary>Creates the report from a request and its response.</summary>
    public static PlanReport Of(PlanMovesRequest request, PlanMovesResponse response) => new(
        response.Revision,
        response.Hash,
        response.Total,
        response.Partial,
        [.. response.Sentences],
        [.. response.Moves.Select(move => new PlannedMove(
            move.ShardId, move.Kind, move.SourceWorkerId, move.TargetWorkerId, move.ShardEpoch, move.Reason))])
    {
        Assumptions = string.Join(" and ", ListAssumptions(request)),
        WaitReasons = response.WaitReasons,
    };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (Assumptions.Length > 0)
        {
            console.WriteLine($"Nothing was changed. If {Assumptions}, the plan would be:");
        }

        if (!Moves.IsEmpty)
        {
            var table = new TextTable("shard#", "kind", "from#", "to#", "why");
            foreach (var move in Moves)
            {
                table.AddTextRow(
                    Display.Format(move.ShardId),
                    move.Kind,
                    Display.FormatWorkerOrDash(move.SourceWorkerId),
                    Display.FormatWorkerOrDash(move.TargetWorkerId),
                    move.Reason);
            }

            Display.WriteTable(console, table);
        }

        foreach (var line in RepeatedReasons.Shorten(Sentences, WaitReasons))
        {
            console.WriteLine(line);
        }

        var canBeApplied = Hash.Length > 0;
        if (canBeApplied && !Moves.IsEmpty)
        {
            console.WriteLine($"To start these moves now, run 'vectron-pd plan apply {Hash}'.");
        }
    }

    private static IEnumerable<string> ListAssumptions(PlanMovesRequest request)
    {
        if (request.DrainingWorkerIds.Count > 0)
        {
            yield return $"{DescribeWorkers(request.DrainingWorkerIds)} were draining";
        }

        if (request.DownWorkerIds.Count > 0)
        {
            yield return $"{DescribeWorkers(request.DownWorkerIds)} were down";
        }
    }

    private static string DescribeWorkers(IEnumerable<string> workerIds)
    {
        var ids = workerIds.Distinct(StringComparer.Ordinal).ToArray();
        return ids.Length switch
        {
            1 => $"worker {ids[0]}",
            <= MaxListedWorkers => $"workers {string.Join(", ", ids)}",
            _ => $"these {ids.Length} workers",
        };
    }

    /// <summary>One planned move.</summary>
    internal sealed record PlannedMove(
        ulong ShardId, string Kind, ulong SourceWorkerId, ulong TargetWorkerId, ulong ShardEpoch, string Reason);
}
