using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class TextTableTests
{
    // Scripts may cut tables by position, and the releases drew them with Spectre.Console.
    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "")]
    [InlineData(2, "a longer text with [brackets]")]
    [InlineData(2, "商品のカタログ")]
    [InlineData(2, "cafe\u0301 noir")]
    [InlineData(2, "two\nlonger lines")]
    public void Table_HasTheLayoutOfTheReleases(int rowCount, string text)
    {
        var table = new TextTable("id#", "name", "state", "");
        var reference = new Table().Border(TableBorder.Simple).AddColumns("id", "name", "state", "");
        reference.Columns.ToList().ForEach(column => column.NoWrap = true);
        reference.Columns[0].Alignment = Justify.Right;
        for (var row = 0; row < rowCount; row++)
        {
            var id = Display.Format(row * 1000);
            table.AddTextRow(id, text, "up", "");
            reference.AddRow(id, Markup.Escape(text), "up", "");
        }

        var expected = Capture(console => console.Write(reference));
        Capture(console => Display.WriteTable(console, table)).Should().Be(expected);
    }

    [Fact]
    public void LongHistory_AllocatesLittleForEachEntry()
    {
        const int entryCount = 2_000;
        const int maxBytesPerEntry = 5_000;
        var entry = new HistoryReport.HistoryRow(
            7, 1, "worker", 1, 0, "", "worker 1 registered: gRPC w:1, raft w:2", "");
        var report = new HistoryReport([.. Enumerable.Repeat(entry, entryCount)], More: false);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var output = Capture(report.Render);

        (GC.GetAllocatedBytesForCurrentThread() - before).Should().BeLessThan(entryCount * maxBytesPerEntry);
        output.AsSpan().Count(entry.Text.AsSpan()).Should().Be(entryCount);
    }

    private static string Capture(Action<IAnsiConsole> write)
    {
        using var output = new StringWriter();
        write(Terminal.Create(output, isRedirected: true));
        return output.ToString();
    }
}
