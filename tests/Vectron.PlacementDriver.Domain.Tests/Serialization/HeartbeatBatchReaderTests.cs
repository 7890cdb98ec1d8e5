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
/// The fast heartbeat reader either returns the same result as the serializer or falls back to the serializer.
/// </summary>
public sealed class HeartbeatBatchReaderTests
{
    private static readonly Guid Id = new("00112233-4455-6677-8899-aabbccddeeff");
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
    };

    private static readonly ImmutableArray<Proposal> Heartbeats = [new(Id, FullHeartbeat), new(Guid.Empty, EmptyHeartbeat)];

    [Fact]
    public void TryReadEntry_Heartbeats_GivesWhatWasWritten()
    {
        var batch = HeartbeatBatchReader.TryReadEntry(Entry(Heartbeats));

        Entry(batch!.Proposals, batch.UnixMs).Should().Equal(Entry(Heartbeats));
    }

    [Fact]
    public void TryReadProposals_Heartbeats_GivesWhatWasWritten()
    {
        var forwarded = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteProposals(Heartbeats, FeatureLevels.Newest, forwarded);

        Entry(HeartbeatBatchReader.TryReadProposals(forwarded.WrittenSpan)!.Value).Should().Equal(Entry(Heartbeats));
    }

    [Fact]
    public void TryReadEntry_AnythingElse_FallsBackToTheSerializer()
    {
        byte[][] others =
        [
            Entry([]),
            Entry([.. Heartbeats, new(Id, new DrainWorker(1))]),
            Entry([new(Id, EmptyHeartbeat, new IdempotencyKey("retry", new string('a', 64)))]),
            Entry([new(Id, EmptyHeartbeat with { Load = WorkerLoad.None with { VectorCount = -1 } })]),
            [.. Entry(Heartbeats), (byte)'}'],
            .. Enumerable.Range(0, Entry(Heartbeats).Length).Select(length => Entry(Heartbeats)[..length]),
        ];

        others.Select(json => HeartbeatBatchReader.TryReadEntry(json)).Should().OnlyContain(batch => batch == null);
    }

    [Fact]
    public void TryReadEntry_WithOneByteChangedAddedOrRemoved_NeverDiffersFromTheSerializer()
    {
        var parsed = 0;
        foreach (var changed in SingleByteMutations(Entry(Heartbeats)))
        {
            if (HeartbeatBatchReader.TryReadEntry(changed) is { } batch)
            {
                parsed++;
                var expected = VersionedJson.Read(new(changed), DomainJson.Default.BatchDocument, "log entry", FeatureLevels.Newest);
                Entry(batch.Proposals, batch.UnixMs).Should().Equal(Entry(expected.Proposals, expected.UnixMs));
            }
        }

        parsed.Should().BeGreaterThan(500);
    }

    private static IEnumerable<byte[]> SingleByteMutations(byte[] json)
    {
        for (var place = 0; place < json.Length; place++)
        {
            yield return [.. json[..place], .. json[(place + 1)..]];
            foreach (var other in "09+-.eF \",:[]{}\\")
            {
                yield return [.. json[..place], (byte)other, .. json[place..]];
                yield return [.. json[..place], (byte)other, .. json[(place + 1)..]];
            }
        }
    }

    private static byte[] Entry(ImmutableArray<Proposal> proposals, long unixMs = 1_800_000_000_000) =>
        JsonSerializer.SerializeToUtf8Bytes(new BatchDocument(FeatureLevels.Newest, unixMs, proposals), DomainJson.Default.BatchDocument);
}
