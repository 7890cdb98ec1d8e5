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
        new([.. response.Revocations.Select(ToRow)]);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (Revocations.IsEmpty)
        {
            console.WriteLine("No name is revoked.");
            return;
        }

        var table = new TextTable("name", "refused");
        foreach (var row in Revocations)
        {
            var time = Display.FormatTime(row.IssuedUpToUnixMs);
            table.AddTextRow(row.Name, row.UntilAdmitted ? "all, until admitted" : $"if issued up to {time}");
        }

        Display.WriteTable(console, table);
    }

    private static RevocationRow ToRow(Revocation entry) =>
        new(entry.Name, entry.IssuedUpToUnixMs, entry.UntilAdmitted);

    /// <summary>A name, whose credentials are refused up to a time of issue, or all until it is admitted.</summary>
    internal sealed record RevocationRow(string Name, long IssuedUpToUnixMs, bool UntilAdmitted);
}
