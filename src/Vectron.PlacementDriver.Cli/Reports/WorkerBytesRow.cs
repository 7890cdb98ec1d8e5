using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The bytes of a worker's vectors now, and after the moves that a dry run's change needs.</summary>
internal sealed record WorkerBytesRow(ulong WorkerId, string Pool, long BytesNow, long BytesAfterwards)
{
    /// <summary>Returns null if the dry runs have no such figures.</summary>
    public static IReadOnlyList<WorkerBytesRow>? Of(IEnumerable<DryRunResponse> responses)
    {
        var rows = responses.SelectMany(response => response.WorkerBytes)
            .Select(each => new WorkerBytesRow(each.WorkerId, each.Pool, each.Now, each.Afterwards))
            .ToArray();
        return rows.Length == 0 ? null : rows;
    }

    /// <summary>Writes the rows as a table, if there are any.</summary>
    public static void Render(IAnsiConsole console, IReadOnlyList<WorkerBytesRow>? rows)
    {
        if (rows is null)
        {
            return;
        }

        var table = new TextTable(["worker#", "pool", "bytes now#", "afterwards#"]);
        foreach (var (workerId, pool, now, afterwards) in rows)
        {
            table.AddTextRow(
                [Display.Format(workerId), pool, Display.FormatBytes(now), Display.FormatBytes(afterwards)]);
        }

        Display.WriteTable(console, table);
    }
}
