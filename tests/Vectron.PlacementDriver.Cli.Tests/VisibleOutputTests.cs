using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Untrusted names and files cannot break output lines or control the terminal.</summary>
public sealed class VisibleOutputTests : IDisposable
{
    private const string Name = "two\u2028lines \u202eback\u001b[2J";
    private const string EscapedName = "two\\u2028lines \\u202eback\\u001b[2J";

    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-visible-").FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public void History_CollectionNameWithControlCharacters_EscapesThem()
    {
        var text = Render(console => new HistoryReport(
            [new HistoryReport.HistoryRow(1, 1, "collection", 0, 0, Name, $"collection '{Name}' was created")], More: false).Render(console));

        text.Should().Contain($"collection '{EscapedName}' was created").And.NotContainAny("\u2028", "\u202e", "\u001b");
    }

    // Watch lines and all sentences outside tables are written as markup.
    [Fact]
    public void Markup_NameWithControlCharacters_EscapesThem() =>
        Render(console => console.MarkupLineInterpolated($"7 collection {Name} deleted")).TrimEnd().Should().Be($"7 collection {EscapedName} deleted");

    [Fact]
    public async Task BackupCheck_OfAFileWithEscapeSequences_PrintsNoEscapeSequences()
    {
        var uid = JsonSerializer.Serialize(Name);
        var file = Write(
            """{"format":"vectron placement driver snapshot","version":1}""",
            """{"totals":{"revision":1,"appliedIndex":1,"clockUnixMs":1,"identity":{"number":1,"uid":UID}}}""".Replace("UID", uid, StringComparison.Ordinal));

        var table = await CliProcess.RunAsync("backup", "check", file);
        var json = await CliProcess.RunAsync("backup", "check", file, "-o", "json");

        table.Output.Should().Contain(EscapedName).And.NotContainAny("\u2028", "\u202e", "\u001b");
        json.Output.Should().NotContainAny("\u2028", "\u202e", "\u001b");
        JsonDocument.Parse(json.Output).RootElement.GetProperty("backup").GetProperty("clusterUid").GetString().Should().Be(Name);
    }

    [Fact]
    public async Task BackupCheck_OfAnUnknownLine_NamesItWithoutEscapeSequences()
    {
        var file = Write("""{"format":"vectron placement driver snapshot","version":1}""", "{" + JsonSerializer.Serialize(Name) + ":{}}");

        var run = await CliProcess.RunAsync("backup", "check", file);

        run.Errors.Should().Contain($"'{EscapedName}' is an unknown kind of line").And.NotContainAny("\u2028", "\u202e", "\u001b");
    }

    private static string Render(Action<IAnsiConsole> render)
    {
        using var output = new StringWriter();
        render(Terminal.Create(output, redirected: true));
        return output.ToString();
    }

    private string Write(params string[] lines)
    {
        var text = string.Concat(lines.Select(line => line + "\n"));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        var file = Path.Combine(directory, "backup.jsonl");
        File.WriteAllText(file, $$$"""{{{text}}}{"end":{"lines":{{{lines.Length}}},"sha256":"{{{hash}}}"}}""" + "\n");
        return file;
    }
}
