using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Serialization;

/// <summary>
/// The fast heartbeat reader returns either the same result as the JSON serializer, or null so that the caller falls
/// back to the serializer.
/// </summary>
public sealed class HeartbeatBatchReaderTests
{
    private static readonly Guid ProposalId = new("00112233-4455-6677-8899-aabbccddeeff");
    private static readonly RecordHeartbeat EmptyHeartbeat = new(1, WorkerLoad.None, [], [], [], []);

    private static readonly RecordHeartbeat FullHeartbeat = new(
        2,
        new WorkerLoad(long.MaxValue, 3, int.MaxValue, 4, 5, 6, 7),
        [8, ulong.MaxValue],
        [new(9, 10), new(11, 0)],
        [new(12, 13, [14, 15]), new(16, 17, [])],
        [new(18, 19, 20)])
    {
        ShardLoads = [new(21, 22, 23)],
        Origins = [new(24, 25, true, 26), new(27, 28, false, 0)],
        SentUnixSeconds = 40,
    };

    private static readonly RecordSteadyBeats SteadyBeats = new(
        29,
        [30, 31],
        [32, 0],
        [
            new(30) { Load = WorkerLoad.None, ShardLoads = [new(33, 34, 35)], Indexes = [new(36, 37), new(38, 39)] },
            new(31) { Indexes = [] },
            new(32),
        ]);

    private static readonly ImmutableArray<Proposal> Heartbeats =
        [new(ProposalId, FullHeartbeat), new(Guid.Empty, EmptyHeartbeat), new(Guid.Empty, SteadyBeats)];

    [Fact]
    public void TryReadEntry_Heartbeats_RoundTrips()
    {
        var batch = HeartbeatBatchReader.TryReadEntry(SerializeEntry(Heartbeats));

        SerializeEntry(batch!.Proposals, batch.UnixMs).Should().Equal(SerializeEntry(Heartbeats));
    }

    [Fact]
    public void TryReadProposals_Heartbeats_RoundTrips()
    {
        var forwarded = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteProposals(Heartbeats, FeatureLevels.Newest, forwarded);

        SerializeEntry(HeartbeatBatchReader.TryReadProposals(forwarded.WrittenSpan)!.Value).Should().Equal(SerializeEntry(Heartbeats));
    }

    [Fact]
    public void TryReadEntry_UnsupportedOrMalformedEntry_ReturnsNull()
    {
        byte[][] unsupportedEntries =
        [
            SerializeEntry([]),
            SerializeEntry([.. Heartbeats, new(ProposalId, new DrainWorker(1))]),
            SerializeEntry([new(ProposalId, EmptyHeartbeat, new IdempotencyKey("retry", new string('a', 64)))]),
            SerializeEntry([new(ProposalId, EmptyHeartbeat with { Load = WorkerLoad.None with { VectorCount = -1 } })]),
            [.. SerializeEntry(Heartbeats), (byte)'}'],
            .. Enumerable.Range(0, SerializeEntry(Heartbeats).Length).Select(length => SerializeEntry(Heartbeats)[..length]),
        ];

        unsupportedEntries.Select(json => HeartbeatBatchReader.TryReadEntry(json)).Should().OnlyContain(batch => batch == null);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void TryReadEntry_WithOneByteChangedAddedOrRemoved_NeverDiffersFromTheSerializer()
    {
        var parsedCount = 0;
        foreach (var mutated in SingleByteMutations(SerializeEntry(Heartbeats)))
        {
            if (HeartbeatBatchReader.TryReadEntry(mutated) is { } batch)
            {
                parsedCount++;
                var expected = VersionedJson.Read(new(mutated), DomainJson.Default.BatchDocument, "log entry", FeatureLevels.Newest);
                SerializeEntry(batch.Proposals, batch.UnixMs).Should().Equal(SerializeEntry(expected.Proposals, expected.UnixMs));
            }
        }

        parsedCount.Should().BeGreaterThan(500);
    }

    private static IEnumerable<byte[]> SingleByteMutations(byte[] json)
    {
        for (var position = 0; position < json.Length; position++)
        {
            yield return [.. json[..position], .. json[(position + 1)..]];
            foreach (var character in "09+-.eF \",:[]{}\\")
            {
                yield return [.. json[..position], (byte)character, .. json[position..]];
                yield return [.. json[..position], (byte)character, .. json[(position + 1)..]];
            }
        }
    }

    private static byte[] SerializeEntry(ImmutableArray<Proposal> proposals, long unixMs = 1_800_000_000_000) =>
        JsonSerializer.SerializeToUtf8Bytes(new BatchDocument(FeatureLevels.Newest, unixMs, proposals), DomainJson.Default.BatchDocument);
}
