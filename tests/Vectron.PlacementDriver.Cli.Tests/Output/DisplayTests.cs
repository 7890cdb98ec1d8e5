using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class DisplayTests
{
    [Fact]
    public void Write_TableWiderThanTheTerminal_KeepsAllColumns()
    {
        using var output = new StringWriter();
        var console = Terminal.Create(output, isRedirected: true);
        console.Profile.Width = 40;
        var table = new TextTable("worker#", "clients", "raft", "state");
        table.AddTextRow("12", "worker-12.rack-3.example:9190", "worker-12.rack-3.example:9191", "draining");

        Display.WriteTable(console, table);

        output.ToString().Split('\n').Should().ContainSingle(line => line.Contains("12   worker-12.rack-3.example:9190", StringComparison.Ordinal))
            .Which.Should().Contain("worker-12.rack-3.example:9191").And.Contain("draining");
        console.Profile.Width.Should().Be(40, "text after the table must still wrap at the terminal's width");
    }
}
