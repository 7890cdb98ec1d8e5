using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Shows which kinds of scheduling are paused, and whether the cluster is frozen.</summary>
/// <param name="Pauses">The kinds of scheduling that are paused.</param>
/// <param name="Frozen">The reason why the cluster is frozen; empty if it is not frozen.</param>
/// <param name="DivergingShardIds">
/// The shards whose leaders report different members than the driver has on record.
/// </param>
/// <param name="UnheardShards">The number of shards whose leaders have not reported their members since the freeze.</param>
/// <param name="Obstacles">The problems that prevent ending the freeze without force; empty if there are none.</param>
internal sealed record SchedulingReport(
    ImmutableArray<SchedulingReport.Pause> Pauses,
    string Frozen,
    ImmutableArray<ulong> DivergingShardIds,
    int UnheardShards,
    ImmutableArray<string> Obstacles) : Report
{
    /// <summary>The words that an operator waits for after a restore.</summary>
    public const string FreezeMayEnd = "Nothing prevents ending the freeze";

    private bool IsFrozen => Frozen.Length > 0;

    /// <summary>Creates the report from a response.</summary>
    public static SchedulingReport Of(GetSchedulingResponse response)
    {
        var pauses = response.Pauses.Select(pause => new Pause(pause.Kind, pause.SinceUnixMs, pause.Reason));
        if (response.Freeze is not { } freeze)
        {
            return new([.. pauses], Frozen: "", DivergingShardIds: [], UnheardShards: 0, Obstacles: []);
        }

        return new(
            [.. pauses], freeze.Reason, [.. freeze.DivergingShardIds], freeze.UnheardShards, [.. freeze.Obstacles]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var pause in Pauses)
        {
            console.WriteLine(pause.Describe());
        }

        if (IsFrozen)
        {
            console.WriteLine($"The cluster is frozen: {Frozen}.");
            console.WriteLine("Workers get empty assignment lists, which they ignore; nothing is placed, moved or removed.");
        }

        if (!DivergingShardIds.IsEmpty)
        {
            console.WriteLine($"Shards whose leaders report different members than the driver has on record: {Display.Format(DivergingShardIds)}. The driver adopts the reported members when the freeze ends.");
        }

        foreach (var obstacle in Obstacles)
        {
            console.WriteLine($"The freeze cannot end yet: {obstacle}.");
        }

        if (IsFrozen)
        {
            var opening = Obstacles.IsEmpty ? $"{FreezeMayEnd}:" : "Once that is resolved,";
            console.WriteLine($"{opening} run 'vectron-pd freeze leave'.");
        }

        if (Pauses.IsEmpty && !IsFrozen)
        {
            console.WriteLine("Nothing is paused and the cluster is not frozen.");
        }
    }

    /// <summary>One paused kind of scheduling.</summary>
    internal sealed record Pause(string Kind, long SinceUnixMs, string Reason)
    {
        /// <summary>Describes the pause in one line, without a trailing period.</summary>
        public string Describe()
        {
            var text = $"{Kind} has been paused since {Display.FormatTime(SinceUnixMs)}";
            return Reason.Length == 0 ? text : $"{text}: {Reason}";
        }
    }
}
