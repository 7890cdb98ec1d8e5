using System.IO.Compression;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Testing;
using static Vectron.PlacementDriver.Server.Tests.Rpc.RawCall;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Sends GetWorker as plain HTTP/2 requests, including ones that no gRPC client would send.</summary>
public sealed class RawCallTests : ServiceFixture
{
    private static readonly GetWorkerRequest ValidRequest = new() { Collection = "docs", VectorId = "v" };

    private static readonly Dictionary<string, (StatusCode Status, byte[] Body, (string, string)[] Headers)> Requests = new()
    {
        ["valid"] = (StatusCode.OK, CreateFrame(ValidRequest), []),
        ["without a vector id"] = (StatusCode.OK, CreateFrame(new GetWorkerRequest { Collection = "docs" }), []),
        ["a long vector id"] = (StatusCode.OK, CreateFrame(new GetWorkerRequest { Collection = "docs", VectorId = new string('v', 5_000) }), []),
        ["an invalid timeout"] = (StatusCode.OK, CreateFrame(ValidRequest), [("grpc-timeout", "soon")]),
        ["a timeout of a day"] = (StatusCode.OK, CreateFrame(ValidRequest), [("grpc-timeout", "24H")]),
        ["compressed"] = (StatusCode.OK, CreateCompressedFrame(ValidRequest), [("grpc-encoding", "gzip")]),
        ["compressed without an encoding header"] = (StatusCode.Internal, CreateCompressedFrame(ValidRequest), []),
        ["an unknown collection"] = (StatusCode.NotFound, CreateFrame(new GetWorkerRequest { Collection = "päper %" }), []),
        ["invalid protobuf"] = (StatusCode.Unknown, CreateFrame([0x0A, 0xFF, 0x01]), []),
        ["truncated"] = (StatusCode.Internal, CreateFrame(ValidRequest)[..^2], []),
        ["two messages"] = (StatusCode.Internal, [.. CreateFrame(ValidRequest), .. CreateFrame(ValidRequest)], []),
        ["empty"] = (StatusCode.Internal, [], []),
        ["a length prefix above the limit"] = (StatusCode.ResourceExhausted, [0, 0x7F, 0, 0, 0, 1], []),
    };

    public static TheoryData<string> RequestNames => [.. Requests.Keys];

    [Theory]
    [MemberData(nameof(RequestNames))]
    [Trait("Category", "Long")]
    public async Task GetWorker_RawRequest_ReturnsTheExpectedStatus(string name)
    {
        await CreateDocsCollectionAsync();
        var (expectedStatus, body, headers) = Requests[name];

        (await SendAsync(body, headers)).StatusCode.Should().Be(expectedStatus);
        InFlightCount.Should().Be(0);
    }

    [Theory]
    [InlineData(new byte[] { 0x0A, 0xFF, 0x01 }, "truncated")]
    [InlineData(new byte[] { 0x0A, 0x01, 0xFF }, "UTF-8")]
    public async Task Request_ThatDoesNotParse_IsRefusedWithTheReason(byte[] message, string reason)
    {
        var status = await SendAsync(CreateFrame(message));

        status.Detail.Should().StartWith("the request is not a valid message for GetWorker").And.Contain(reason);
    }

    [Fact]
    public async Task Read_WithoutADeadline_EndsAtTheDefaultDeadline()
    {
        await CreateDocsCollectionAsync();
        Replication.Pause();
        var call = SendAsync(CreateFrame(ValidRequest));
        await Eventually.TrueAsync(() => Replication.PendingReadCount == 1);

        Time.Advance(TimeSpan.FromSeconds(30));

        (await call).StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        (await call).Detail.Should().Contain("within 30 s");
    }

    [Fact]
    public async Task WaitingRead_EndsWhenItsDeadlinePasses()
    {
        await CreateDocsCollectionAsync();
        Replication.Pause();

        // In this header, "200m" means 200 milliseconds.
        (await SendAsync(CreateFrame(ValidRequest), ("grpc-timeout", "200m"))).StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        await Eventually.TrueAsync(() => InFlightCount == 0 && Replication.PendingReadCount == 0);
    }

    [Fact]
    public async Task WaitingCall_CountsAsInFlightAndDelaysShutdown()
    {
        await CreateDocsCollectionAsync();
        Replication.Pause();
        var call = SendAsync(CreateFrame(ValidRequest));
        await Eventually.TrueAsync(() => Replication.PendingReadCount == 1);

        var closeTask = Server.Services.GetRequiredService<CallGate>().CloseAsync();

        (InFlightCount, closeTask.IsCompleted).Should().Be((1, false));
        Replication.Resume();
        (await call).StatusCode.Should().Be(StatusCode.OK);
        await closeTask;
    }

    private int InFlightCount => Server.Services.GetRequiredService<CallGate>().InFlightCount;

    private async Task CreateDocsCollectionAsync()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(1);
    }

    private async Task<Status> SendAsync(byte[] body, params (string Name, string Value)[] headers)
    {
        using var response = await RawCall.SendAsync(Server.Grpc, "GetWorker", body, headers);
        return GetStatus(response);
    }

    private static byte[] CreateCompressedFrame(IMessage message)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest, leaveOpen: true))
        {
            message.WriteTo(gzip);
        }

        return CreateFrame(bytes.ToArray(), compressedFlag: 1);
    }
}
