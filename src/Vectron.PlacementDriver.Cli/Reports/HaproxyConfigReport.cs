using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The text of HAProxy's configuration file.</summary>
internal sealed record HaproxyConfigReport(string Config) : Report
{
    /// <inheritdoc/>
    public override void Render(IAnsiConsole console) => console.Profile.Out.Writer.Write(Config); // The console would wrap long lines.
}
