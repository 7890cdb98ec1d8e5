using System.Buffers;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class RequestScannerTests
{
    private const int Limit = RequestScanner.BaseLimit;

    [Theory]
    [InlineData("2A00", Limit, "shard_leader_info")]
    [InlineData("5A00", Limit, "shard_metrics")]
    [InlineData("6001", Limit, "running_shards")]
    [InlineData("6203018001", Limit / 2, "running_shards")] // Two packed numbers.
    [InlineData("6A00", Limit, "shard_membership")]
    [InlineData("6A0C1A0A01010101010101010101", Limit * 8 / 10, "node_ids")] // Ten members.
    [InlineData("7200", Limit, "shard_progress")]
    [InlineData("7A00", Limit, "leader_transfer_acks")]
    [InlineData("C23E00", Limit, "shard_origins")]
    [InlineData("A20100", Limit * 4, "unknown fields")]
    [InlineData("1200", Limit * 4, "unknown fields")] // The timestamp, sent as a string.
    [InlineData("720A78017801780178017801", Limit * 4 / 5, "unknown fields")] // Five in a report.
    public void Heartbeat_IsAcceptedUpToTheLimitOfEachField(string fieldHex, int allowedCount, string name)
    {
        Scan(Repeat(fieldHex, allowedCount), HeartbeatRequest.Descriptor).Should().Be(Status.DefaultSuccess);

        var refusal = Scan(Repeat(fieldHex, allowedCount + 1), HeartbeatRequest.Descriptor);

        refusal.StatusCode.Should().Be(StatusCode.InvalidArgument);
        refusal.Detail.Should().Contain(name);
    }

    [Theory]
    [InlineData("6A05")] // A truncated report.
    [InlineData("62018001")] // A packed number that runs past its field.
    [InlineData("A301A401")] // A group, which proto3 does not have.
    public void Heartbeat_WhoseEntriesCannotBeCounted_IsRefused(string hex) =>
        Scan(Convert.FromHexString(hex), HeartbeatRequest.Descriptor).StatusCode.Should().Be(StatusCode.Unknown);

    [Fact]
    public void Maps_CountAsLists() =>
        Scan(Repeat("0A00", Limit + 1), UpdateSettingsRequest.Descriptor).Detail.Should().Contain("values");

    [Fact]
    public void Limit_GrowsWithTheLongestAssignmentList()
    {
        var state = BusyFleet.Create(3, shardCount: 16);
        var limit = Limit + state.Workers[1].Shards.Count;

        Scan(Repeat("7200", limit + 1), HeartbeatRequest.Descriptor, state).Detail.Should().Be(
            $"the request has too many entries in shard_progress: at most {limit} are allowed");
    }

    [Fact]
    public void BaseLimit_ExceedsTheShardsThatAWorkerCanBeGiven() =>
        (Limit * AssignmentListSize.EstimateEntry(nameBytes: 1, replicaCount: 1, addressBytes: 3))
            .Should().BeGreaterThan(4 << 20);

    private static byte[] Repeat(string hex, int count) =>
        Convert.FromHexString(string.Concat(Enumerable.Repeat(hex, count)));

    private static Status Scan(byte[] request, MessageDescriptor type, PlacementSnapshot? state = null)
    {
        try
        {
            RequestScanner.Scan(new ReadOnlySequence<byte>(request), type, state ?? PlacementSnapshot.Empty);
            return Status.DefaultSuccess;
        }
        catch (RpcException refusal)
        {
            return refusal.Status;
        }
    }
}
