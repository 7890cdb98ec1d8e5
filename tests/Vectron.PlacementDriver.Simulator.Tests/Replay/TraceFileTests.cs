using System.IO.Compression;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

public sealed class TraceFileTests : IDisposable
{
    private const string ValidLine =
        """{"ms":5,"client":"gateway","method":"ListCollections","request":{},"response":{"collections":["a"]}}""";

    private readonly string directory = Directory.CreateTempSubdirectory("vectron-trace-").FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public void Read_RecordedTrace_ReturnsAllCalls()
    {
        var calls = TraceFile.Read(RecordedTrace.Path);

        calls.Should().HaveCount(151);
        calls.Where(call => call.Method.Name == "RegisterWorker").Should().HaveCount(4);
        calls.Single(call => call.Method.Name == "DeleteCollection").Request
            .Should().Be(new DeleteCollectionRequest { Name = "articles" });
    }

    [Fact]
    public void Read_UncompressedFile_Succeeds() => TraceFile.Read(WriteTraceFile(ValidLine)).Single().At.TotalMilliseconds.Should().Be(5);

    [Theory]
    [InlineData("not json", "line 2")]
    [InlineData("""{"ms":5,"client":"x","method":"Nonsense","request":{}}""", "unknown method 'Nonsense'")]
    [InlineData("""{"ms":6,"client":"x","method":"GetWorker","request":{"no_such_field":1}}""", "line 2")]
    [InlineData("""{"ms":6,"client":"x","method":"GetWorker","request":[]}""", "line 2")]
    [InlineData("""{"ms":"6","client":"x","method":"GetWorker","request":{}}""", "line 2")]
    [InlineData("""{"client":"x","method":"GetWorker","request":{}}""", "line 2")]
    [InlineData("""[]""", "line 2")]
    [InlineData("""{"ms":4,"client":"x","method":"GetWorker","request":{}}""", "earlier")]
    public void Read_InvalidLine_ThrowsWithFileNameAndLineNumber(string line, string expectedMessage)
    {
        var path = WriteTraceFile(ValidLine, line);

        var read = () => TraceFile.Read(path);

        read.Should().Throw<TraceFormatException>().WithMessage($"*{path}*").WithMessage($"*{expectedMessage}*");
    }

    [Fact]
    public void Read_InvalidGzip_ThrowsWithFileName()
    {
        var path = Path.Combine(directory, "trace.jsonl.gz");
        File.WriteAllText(path, ValidLine);

        var read = () => TraceFile.Read(path);

        read.Should().Throw<TraceFormatException>().WithMessage($"*{path}*");
    }

    [Fact]
    public void Read_TruncatedGzip_Throws()
    {
        var path = Path.Combine(directory, "trace.jsonl.gz");
        var completeFile = File.ReadAllBytes(RecordedTrace.Path);
        File.WriteAllBytes(path, completeFile[..(completeFile.Length / 2)]);

        var read = () => TraceFile.Read(path);

        read.Should().Throw<TraceFormatException>().WithMessage($"*{path}*");
    }

    [Fact]
    public void Read_EmptyFile_Throws()
    {
        var path = Path.Combine(directory, "empty.jsonl.gz");
        using (var gzip = new GZipStream(File.Create(path), CompressionLevel.Fastest))
        {
        }

        var read = () => TraceFile.Read(path);

        read.Should().Throw<TraceFormatException>().WithMessage("*contains no recorded calls*");
    }

    [Fact]
    public void Read_MissingFile_ThrowsWithFileName()
    {
        var read = () => TraceFile.Read(Path.Combine(directory, "nothing"));

        read.Should().Throw<TraceFormatException>().WithMessage("*nothing*");
    }

    private string WriteTraceFile(params string[] lines)
    {
        var path = Path.Combine(directory, "trace.jsonl");
        File.WriteAllLines(path, lines);
        return path;
    }
}
