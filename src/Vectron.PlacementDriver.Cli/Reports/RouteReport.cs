using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Shows which shard and worker serve a vector.</summary>
internal sealed record RouteReport(string Collection, string Vector, ulong ShardId, ulong ShardEpoch, string GrpcAddress) : Report
{
    /// <inheritdoc/>
    public override void Render(IAnsiConsole console) => console.MarkupLineInterpolated(
        $"{Collection}/{VisibleText.Of(Vector)} is in shard {ShardId} (epoch {ShardEpoch}), served by {GrpcAddress}");
}
