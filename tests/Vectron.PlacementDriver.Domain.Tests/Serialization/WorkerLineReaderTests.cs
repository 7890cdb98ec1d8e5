using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Tests.Serialization;

/// <summary>The fast reader of worker lines either returns the same result as the serializer or falls back to it.</summary>
public sealed class WorkerLineReaderTests
{
    private const string New = """{"worker":{"id":1,"grpcAddress":"w1:9090","raftAddress":"w1:9191","registeredUnixMs":1700000000000,"lastHeartbeatUnixMs":1700000000000}}""";

    private const string Serving =
        """{"worker":{"id":2,"grpcAddress":"w2:9090","raftAddress":"[::1]:9191","capabilities":["full_snapshots","search_only"],"resources":{"cpuCores":8,"memoryBytes":1024,"diskBytes":4096},"location":{"rack":"r","zone":"z\u00E4","region":""},"dataIncarnation":"0a1b","state":"ready","healthy":true,"registeredUnixMs":1,"lastHeartbeatUnixMs":9223372036854775807,"load":{"vectorCount":1,"memoryBytes":2,"cpuMilliPercent":3,"memoryMilliPercent":4,"diskMilliPercent":5,"milliQueriesPerSecond":6,"activeShards":7},"shardLoads":[{"shardId":3,"vectors":1,"milliQueriesPerSecond":2}],"indexes":[{"shardId":3,"applied":9}],"shards":[3,4,18446744073709551615],"assignmentsRevision":5}}""";

    private const string Draining = """{"worker":{"id":3,"grpcAddress":"w3:9090","raftAddress":"w3:9191","drainingSinceUnixMs":1}}""";

    private const string Escaped = """{"worker":{"id":4,"grpcAddress":"w\u00E4:9090","raftAddress":"w4:9191"}}""";

    [Theory]
    [InlineData(New)]
    [InlineData(Serving)]
    public void TryRead_OrdinaryWorker_MatchesTheSerializer(string line)
    {
        var worker = new WorkerLineReader().TryRead(Bytes(line));

        worker.Should().NotBeNull();
        Write(worker!).Should().Be(Write(Parse(Bytes(line)).Worker!));
    }

    [Theory]
    [InlineData(Draining)]
    [InlineData(Escaped)]
    [InlineData("""{"shard":{"id":1}}""")]
    [InlineData("")]
    public void TryRead_AnythingElse_FallsBackToTheSerializer(string line) => new WorkerLineReader().TryRead(Bytes(line)).Should().BeNull();

    [Theory]
    [InlineData(New)]
    [InlineData(Serving)]
    public void TryRead_LineWithOneByteChanged_NeverDiffersFromTheSerializer(string line)
    {
        var reader = new WorkerLineReader();
        var parsed = 0;
        for (var place = 0; place < line.Length; place++)
        {
            foreach (var other in "09- \",:[]{}a\\\u007F")
            {
                var changed = Bytes(line);
                changed[place] = (byte)other;
                if (reader.TryRead(changed) is { } worker)
                {
                    parsed++;
                    Write(worker).Should().Be(Write(Parse(changed).Worker!));
                }
            }
        }

        parsed.Should().BeGreaterThan(line.Length);
    }

    private static byte[] Bytes(string line) => Encoding.UTF8.GetBytes(line + "\n");

    private static SnapshotLine Parse(byte[] line) => JsonSerializer.Deserialize(line, SnapshotPiece.LineType)!;

    private static string Write(Worker worker) => JsonSerializer.Serialize(new SnapshotLine { Worker = worker }, DomainJson.Default.SnapshotLine);
}
