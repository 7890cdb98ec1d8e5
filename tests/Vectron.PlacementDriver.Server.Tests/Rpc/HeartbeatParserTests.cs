using System.Buffers;
using System.IO.Pipelines;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Workers;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>The fast parser returns what the generated one returns, and refuses what it refuses.</summary>
public sealed class HeartbeatParserTests
{
    private static readonly HeartbeatRequest Request = new()
    {
        WorkerId = "7",
        Timestamp = -1,
        CpuUsagePercent = 1.5f,
        RunningShards = { 1, 300 },
        ShardLeaderInfo = { new ShardLeaderInfo { ShardId = 300, LeaderId = 7 }, new ShardLeaderInfo() },
        ShardMetrics = { new ShardMetrics { ShardId = 1, QueriesPerSecond = 2 } },
        ShardMembership = { new ShardMembershipInfo { ShardId = 1, NodeIds = { 7, 8 } } },
        ShardProgress =
        {
            new ShardProgressInfo { ShardId = 1, AppliedIndex = ulong.MaxValue, ShardEpoch = 2 },
            new ShardProgressInfo { ShardId = 300, ShardEpoch = 128 },
        },
        ShardOrigins = { new ShardOriginInfo { ShardId = 5, OriginId = 1 } },
    };

    [Fact]
    public void TryParse_EveryField_RoundTrips() =>
        HeartbeatParser.TryParse(new ReadOnlySequence<byte>(Request.ToByteArray())).Should().Be(Request);

    [Fact]
    public async Task TryParse_InterleavedFieldsInSeveralSegments_KeepsTheirOrder()
    {
        var pipe = new Pipe();
        for (var i = 0; i < 100; i++)
        {
            await pipe.Writer.WriteAsync(Request.ToByteArray());
        }

        var payload = (await pipe.Reader.ReadAsync()).Buffer;

        payload.IsSingleSegment.Should().BeFalse();
        HeartbeatParser.TryParse(payload).Should().Be(HeartbeatRequest.Parser.ParseFrom(payload));
    }

    [Fact]
    public void Parse_WithOneByteChangedOrCutShort_NeverDiffersFromTheGeneratedParser()
    {
        var bytes = Request.ToByteArray();
        byte[] replacements = [0x00, 0x01, 0x08, 0x0B, 0x11, 0x18, 0x20, 0x2A, 0x72, 0x80, 0xFF];
        for (var position = 0; position < bytes.Length; position++)
        {
            AssertSameResult(bytes[..position]);
            foreach (var replacement in replacements)
            {
                AssertSameResult([.. bytes[..position], replacement, .. bytes[(position + 1)..]]);
            }
        }
    }

    private static void AssertSameResult(byte[] bytes)
    {
        var payload = new ReadOnlySequence<byte>(bytes);
        Assert.Equal(
            GetResult(() => HeartbeatRequest.Parser.ParseFrom(payload)),
            GetResult(() => HeartbeatParser.Parse(payload)));
    }

    // The bytes include unknown fields, and are what an idempotency key's digest covers.
    private static string GetResult(Func<HeartbeatRequest> parse)
    {
        try
        {
            return Convert.ToHexString(parse().ToByteArray());
        }
        catch (InvalidProtocolBufferException)
        {
            return "refused";
        }
    }
}
