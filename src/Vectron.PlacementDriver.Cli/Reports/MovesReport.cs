using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The progress of the replica moves.</summary>
/// <param name="Revision">The revision of the cluster state that the report describes.</param>
/// <param name="OnTheirWay">The number of moves in progress.</param>
/// <param name="Wanted">The number of moves that are needed but have not started.</param>
/// <param name="CompletedLately">The number of moves completed in the last 10 minutes.</param>
/// <param name="BytesLeft">The estimated number of bytes left to copy; 0 if unknown.</param>
/// <param name="MsLeft">The estimated time remaining, in milliseconds; -1 if unknown.</param>
/// <param name="Partial">Whether planning stopped early, so that more moves may be needed.</param>
/// <param name="Sentences">The human-readable summary.</param>
/// <param name="Moves">Up to 1,000 moves in progress, ordered by shard id.</param>
internal sealed record MovesReport(
    long Revision,
    int OnTheirWay,
    int Wanted,
    int CompletedLately,
    long BytesLeft,
    long MsLeft,
    bool Partial,
    ImmutableArray<string> Sentences,
    ImmutableArray<MovesReport.MoveRow> Moves) : Report
{
    private IReadOnlyList<string> WaitReasons { get; init; } = [];

    /// <summary>Creates the report from a response.</summary>
    public static MovesReport Of(GetProgressResponse response) => new(
        response.Revision,
        response.OnTheirWay,
        response.Wanted,
        response.CompletedLately,
        response.BytesLeft,
        response.MsLeft,
        response.Partial,
        [.. response.Sentences],
        [.. response.Moves.Select(move => new MoveRow(
            move.ShardId,
            move.Collection,
            move.Kind,
            move.SourceWorkerId,
            move.TargetWorkerId,
            move.Phase,
            move.StartedUnixMs,
            move.Attempts,
            move.WaitsFor,
            move.Reason))])
    {
        WaitReasons = response.WaitReasons,
    };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (!Moves.IsEmpty)
        {
            var table = new TextTable("shard#", "kind", "from#", "to#", "phase", "since", "waits for");
            foreach (var move in Moves)
            {
                table.AddTextRow(
                    Display.Format(move.ShardId),
                    move.Kind,
                    Display.FormatWorkerOrDash(move.SourceWorkerId),
                    Display.FormatWorkerOrDash(move.TargetWorkerId),
                    move.Phase,
                    Display.FormatTime(move.StartedUnixMs),
                    move.WaitsFor);
            }

            Display.WriteTable(console, table);
        }

        foreach (var line in RepeatedReasons.Shorten(Sentences, WaitReasons))
        {
            console.WriteLine(line);
        }
    }

    /// <summary>One move in progress.</summary>
    internal sealed record MoveRow(
        ulong ShardId,
        string Collection,
        string Kind,
        ulong SourceWorkerId,
        ulong TargetWorkerId,
        string Phase,
        long StartedUnixMs,
        int Attempts,
        string WaitsFor,
        string Reason);
}
