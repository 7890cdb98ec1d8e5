using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>access callers</c>.</summary>
/// <param name="Callers">One row for each credential.</param>
/// <param name="More">Whether the limit has cut the list.</param>
/// <param name="SilentNodeIds">The nodes whose calls and tokens are missing.</param>
/// <param name="SinceUnixMs">The latest start of a node; null without TLS.</param>
internal sealed record CallersReport(
    ImmutableArray<CallersReport.CallerRow> Callers, bool More, ImmutableArray<ulong> SilentNodeIds, long? SinceUnixMs)
    : Report
{
    /// <summary>Creates the report from a response.</summary>
    public static CallersReport Of(ListCallersResponse response) => new(
        [.. response.Credentials.Select(ToRow)], response.More, [.. response.SilentNodeIds],
        NullIfZero(response.SinceUnixMs));

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (SinceUnixMs is not { } since)
        {
            console.WriteLine("The nodes run without TLS, so callers have no names.");
            return;
        }

        var table = new TextTable("name", "role", "credential", "last use", "note");
        foreach (var row in Callers)
        {
            var lastUse = row.LastUsedUnixMs is { } time ? Display.FormatTime(time) : "none seen";
            table.AddTextRow(row.Name, row.Role, $"{row.Kind} {row.Id}", lastUse, row.Revoked ? "revoked" : "");
        }

        Display.WriteTable(console, table);
        console.WriteLine($"A node forgets uses when it restarts. The last start was at {Display.FormatTime(since)}.");
        if (More)
        {
            console.WriteLine("There are more: raise --limit, or give a name.");
        }

        foreach (var nodeId in SilentNodeIds)
        {
            console.WriteLine($"warning: node {nodeId} did not answer, so its callers are missing");
        }
    }

    private static CallerRow ToRow(CallerCredential credential) => new(
        credential.Name, credential.Role, credential.Kind, credential.Id, NullIfZero(credential.LastUsedUnixMs),
        credential.Revoked);

    /// <summary>A certificate or token. Its id is a serial number, or the start of a hash in the token list.</summary>
    internal sealed record CallerRow(
        string Name, string Role, string Kind, string Id, long? LastUsedUnixMs, bool Revoked);
}
