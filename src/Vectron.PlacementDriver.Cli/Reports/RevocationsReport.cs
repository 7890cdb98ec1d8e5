using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The revoked names.</summary>
internal sealed record RevocationsReport(ImmutableArray<RevocationsReport.RevocationRow> Revocations) : Report
{
    /// <summary>Creates the report from a response.</summary>
    public static RevocationsReport Of(ListRevocationsResponse response) =>
        new([.. response.Revocations.Select(entry => new RevocationRow(entry.Name, entry.IssuedUpToUnixMs))]);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (Revocations.IsEmpty)
        {
            console.WriteLine("No name is revoked.");
            return;
        }

        var table = new TextTable("name", "issued up to");
        foreach (var row in Revocations)
        {
            table.AddTextRow(row.Name, Display.FormatTime(row.IssuedUpToUnixMs));
        }

        Display.WriteTable(console, table);
    }

    /// <summary>A name, whose credentials are refused if they were issued at the given time or earlier.</summary>
    internal sealed record RevocationRow(string Name, long IssuedUpToUnixMs);
}
