using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

/// <summary>Untrusted names and files cannot break output lines or control the terminal.</summary>
public sealed class VisibleOutputTests : IDisposable
{
    private const string UnsafeName = "two\u2028lines \u202eback\u001b[2J";
    private const string EscapedName = "two\\u2028lines \\u202eback\\u001b[2J";

    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-visible-").FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public void History_CollectionNameWithControlCharacters_EscapesThem()
    {
        var text = RenderToString(console => new HistoryReport(
            [new HistoryReport.HistoryRow(1, 1, "collection", 0, 0, UnsafeName,
                $"collection '{UnsafeName}' was created", "")], More: false).Render(console));

        text.Should().Contain($"collection '{EscapedName}' was created").And.NotContainAny("\u2028", "\u202e", "\u001b");
    }

    // The output of the watch command, and all other text outside tables, is written as markup.
    [Fact]
    public void Markup_NameWithControlCharacters_EscapesThem() =>
        RenderToString(console => console.MarkupLineInterpolated($"7 collection {UnsafeName} deleted")).TrimEnd().Should().Be($"7 collection {EscapedName} deleted");

    [Fact]
    public async Task BackupCheck_OfAFileWithEscapeSequences_PrintsNoEscapeSequences()
    {
        var uid = JsonSerializer.Serialize(UnsafeName);
        var file = WriteBackupFile(
            """{"format":"vectron placement driver snapshot","version":1}""",
            """{"totals":{"revision":1,"appliedIndex":1,"clockUnixMs":1,"identity":{"number":1,"uid":UID}}}""".Replace("UID", uid, StringComparison.Ordinal));

        var tableRun = await InProcessCli.RunAsync("backup", "check", file);
        var jsonRun = await InProcessCli.RunAsync("backup", "check", file, "-o", "json");

        tableRun.Output.Should().Contain(EscapedName).And.NotContainAny("\u2028", "\u202e", "\u001b");
        jsonRun.Output.Should().NotContainAny("\u2028", "\u202e", "\u001b");
        JsonDocument.Parse(jsonRun.Output).RootElement.GetProperty("backup").GetProperty("clusterUid").GetString().Should().Be(UnsafeName);
    }

    [Fact]
    public async Task BackupCheck_UnknownLineKindWithControlCharacters_EscapesThem()
    {
        var file = WriteBackupFile("""{"format":"vectron placement driver snapshot","version":1}""", "{" + JsonSerializer.Serialize(UnsafeName) + ":{}}");

        var run = await InProcessCli.RunAsync("backup", "check", file);

        run.Errors.Should().Contain($"'{EscapedName}' is an unknown kind of line").And.NotContainAny("\u2028", "\u202e", "\u001b");
    }

    private static string RenderToString(Action<IAnsiConsole> render)
    {
        using var output = new StringWriter();
        render(Terminal.Create(output, isRedirected: true));
        return output.ToString();
    }

    private string WriteBackupFile(params string[] lines)
    {
        var text = string.Concat(lines.Select(line => line + "\n"));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        var file = Path.Combine(directory, "backup.jsonl");
        File.WriteAllText(file, $$$"""{{{text}}}{"end":{"lines":{{{lines.Length}}},"sha256":"{{{hash}}}"}}""" + "\n");
        return file;
    }
}
