using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Cli.Commands.Backups;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>
/// Tests the validation of backup files. Invalid content must give a clear error and never crash the program, even if
/// the checksum is correct.
/// </summary>
public sealed class BackupFileTests
{
    private const string Header = """{"format":"vectron placement driver snapshot","version":1}""";

    [Fact]
    public void Check_ValidLines_CountsWorkersShardsAndCollections() =>
        CheckLines(
            Header, """{"worker":{"id":1}}""", """{"worker":{"id":2}}""", """{"shard":{"id":1}}""", """{"history":{}}""",
            """{"collection":{"name":"docs","shardIds":[1]}}""").Should().Match<BackupSummary>(
            summary => summary.Workers == 2 && summary.Shards == 1 && summary.Collections == 1);

    [Theory]
    [InlineData("line 3*worker 1 occurs twice", """{"worker":{"id":1}}""", """{"worker":{"id":1}}""")]
    [InlineData("line 3*shard 7 occurs twice", """{"shard":{"id":7}}""", """{"shard":{"id":7}}""")]
    [InlineData("line 3*shard 8 of collection 'docs' is missing", """{"shard":{"id":7}}""", """{"collection":{"name":"docs","shardIds":[7,8]}}""")]
    [InlineData("line 2*'bogus' is an unknown kind of line", """{"bogus":{}}""")]
    [InlineData("line 2", """{}""")]
    [InlineData("line 2", """{"worker":{"id":1},"shard":{"id":1}}""")]
    [InlineData("line 2", """{"worker":{"id":-1}}""")]
    public void Check_InvalidLines_NamesTheFirstInvalidLine(string expectedMessage, params string[] lines) =>
        FluentActions.Invoking(() => CheckLines([Header, .. lines])).Should().Throw<InvalidDataException>().WithMessage($"*saved*{expectedMessage}*");

    [Theory]
    [InlineData("utf-8", "", "\n", "")]
    [InlineData("utf-8", "", "\n", "\n\n")]
    [InlineData("utf-8", "", "\r\n", "\r\n")]
    [InlineData("utf-8", "\ufeff", "\n", "\n")]
    [InlineData("utf-16", "\ufeff", "\r\n", "\r\n")]
    [InlineData("utf-16BE", "\ufeff", "\n", "")]
    public void Check_BackupSavedByAnEditor_YieldsTheOriginalBytes(string encoding, string byteOrderMark, string lineEnd, string fileEnd)
    {
        var original = JoinAndAppendEndLine(Header, """{"worker":{"id":1,"zone":"Zürich"}}""");
        using var saved = new MemoryStream(Encoding.GetEncoding(encoding).GetBytes(byteOrderMark + original.TrimEnd().ReplaceLineEndings(lineEnd) + fileEnd));
        using var copy = new MemoryStream();

        BackupFile.Check(saved, "saved", copy).Should().Be(CheckText(original));

        copy.ToArray().Should().Equal(Encoding.UTF8.GetBytes(original));
    }

    [Fact]
    public void Check_LinesLongerThanABlock_KeepTheirCharacters()
    {
        var zone = string.Concat(Enumerable.Repeat("ü\U0001F600", 40_000));

        CheckLines(Header, $$$"""{"worker":{"id":1,"zone":"{{{zone}}}"}}""").Workers.Should().Be(1);
    }

    [Fact]
    public void Check_LineBeyondTheLimit_IsRefused()
    {
        using var zeros = new MemoryStream(new byte[(64 * 1024 * 1024) + 1]);

        FluentActions.Invoking(() => BackupFile.Check(zeros, "saved")).Should().Throw<InvalidDataException>()
            .WithMessage("saved: a line is longer than 67108864 bytes*");
    }

    [Fact]
    public void Check_TwoBackupsInOneFile_ReportsTrailingData() =>
        FluentActions.Invoking(() => CheckText($"{JoinAndAppendEndLine(Header)}\n{JoinAndAppendEndLine(Header)}")).Should().Throw<InvalidDataException>().WithMessage("*has data after its checksum");

    [Fact]
    public void Check_CompressedBackup_AsksToDecompressTheFile()
    {
        using var file = new MemoryStream();
        using (var compressed = new System.IO.Compression.GZipStream(file, System.IO.Compression.CompressionMode.Compress, leaveOpen: true))
        {
            compressed.Write(Encoding.UTF8.GetBytes(Header + "\n"));
        }

        file.Position = 0;
        FluentActions.Invoking(() => BackupFile.Check(file, "saved")).Should().Throw<InvalidDataException>().WithMessage("saved is compressed with gzip: decompress it first");
    }

    [Theory]
    [InlineData("is not a backup", """{"format":"notes"}""")]
    [InlineData("line 1", """{"format":5,"version":1}""")]
    [InlineData("unsupported format version", """{"format":"vectron placement driver snapshot"}""")]
    [InlineData("unsupported format version", """{"format":"vectron placement driver snapshot","version":0}""")]
    [InlineData("unsupported format version", """{"format":"vectron placement driver snapshot","version":99}""")]
    [InlineData("line 1", """{"format":"vectron placement driver snapshot","version":"1"}""")]
    [InlineData("line 2", Header, "5")]
    [InlineData("line 2", Header, "[]")]
    [InlineData("line 2", Header, """{"totals":{}}""")]
    [InlineData("line 2", Header, """{"totals":5}""")]
    public void Check_JsonOfTheWrongShape_NamesTheLine(string expectedMessage, params string[] lines) =>
        FluentActions.Invoking(() => CheckLines(lines)).Should().Throw<InvalidDataException>().WithMessage($"*saved*{expectedMessage}*");

    [Theory]
    [InlineData("""{"end":5}""")]
    [InlineData("""{"end":{}}""")]
    [InlineData("""{"end":{"lines":"1"}}""")]
    [InlineData("""{"end":{"lines":1}}""")]
    public void Check_MalformedEndLine_NamesTheLine(string endLine) =>
        FluentActions.Invoking(() => CheckText($"{Header}\n{endLine}\n")).Should().Throw<InvalidDataException>().WithMessage("saved: line 2*");

    private static BackupSummary CheckLines(params string[] lines) => CheckText(JoinAndAppendEndLine(lines));

    private static string JoinAndAppendEndLine(params string[] lines)
    {
        var text = string.Concat(lines.Select(line => line + "\n"));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        return $$$"""{{{text}}}{"end":{"lines":{{{lines.Length}}},"sha256":"{{{hash}}}"}}""" + "\n";
    }

    private static BackupSummary CheckText(string text) => BackupFile.Check(new MemoryStream(Encoding.UTF8.GetBytes(text)), "saved");
}
