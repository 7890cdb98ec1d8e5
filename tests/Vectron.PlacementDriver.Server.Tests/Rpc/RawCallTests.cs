using System.Buffers.Binary;
using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Sends GetWorker as plain HTTP/2 requests, including ones that no gRPC client would send.</summary>
public sealed class RawCallTests : ServiceFixture
{
    private const string Path = "/vectron.placementdriver.v1.PlacementService/GetWorker";
    private const int HeaderBytes = 5;

    private static readonly GetWorkerRequest ValidRequest = new() { Collection = "docs", VectorId = "v" };

    private static readonly Dictionary<string, (StatusCode Status, byte[] Body, (string, string)[] Headers)> Requests = new()
    {
        ["good"] = (StatusCode.OK, Frame(ValidRequest), []),
        ["without a vector"] = (StatusCode.OK, Frame(new GetWorkerRequest { Collection = "docs" }), []),
        ["a long id"] = (StatusCode.OK, Frame(new GetWorkerRequest { Collection = "docs", VectorId = new string('v', 5_000) }), []),
        ["an invalid timeout"] = (StatusCode.OK, Frame(ValidRequest), [("grpc-timeout", "soon")]),
        ["a timeout of a day"] = (StatusCode.OK, Frame(ValidRequest), [("grpc-timeout", "24H")]),
        ["compressed"] = (StatusCode.OK, Compressed(ValidRequest), [("grpc-encoding", "gzip")]),
        ["compressed without an encoding header"] = (StatusCode.Internal, Compressed(ValidRequest), []),
        ["an unknown collection"] = (StatusCode.NotFound, Frame(new GetWorkerRequest { Collection = "päper %" }), []),
        ["invalid protobuf"] = (StatusCode.Unknown, Frame([0x0A, 0xFF, 0x01]), []),
        ["truncated"] = (StatusCode.Internal, Frame(ValidRequest)[..^2], []),
        ["two messages"] = (StatusCode.Internal, [.. Frame(ValidRequest), .. Frame(ValidRequest)], []),
        ["empty"] = (StatusCode.Internal, [], []),
        ["declared longer than allowed"] = (StatusCode.ResourceExhausted, [0, 0x7F, 0, 0, 0, 1], []),
    };

    public static TheoryData<string> Names => [.. Requests.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task AnyRequest_EndsWithItsStatus(string name)
    {
        await CreateDocsCollectionAsync();
        var (status, body, headers) = Requests[name];

        (await SendAsync(body, headers)).StatusCode.Should().Be(status);
        InFlight.Should().Be(0);
    }

    [Fact]
    public async Task Read_WithoutADeadline_EndsAtTheDefaultDeadline()
    {
        await CreateDocsCollectionAsync();
        Replication.Pause();
        var call = SendAsync(Frame(ValidRequest));
        await Eventually.TrueAsync(() => Replication.WaitingReads == 1);

        Time.Advance(TimeSpan.FromSeconds(30));

        (await call).StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        (await call).Detail.Should().Contain("within 30 s");
    }

    [Fact]
    public async Task WaitingRead_EndsWhenItsDeadlinePasses()
    {
        await CreateDocsCollectionAsync();
        Replication.Pause();

        (await SendAsync(Frame(ValidRequest), ("grpc-timeout", "200m"))).StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        await Eventually.TrueAsync(() => InFlight == 0 && Replication.WaitingReads == 0);
    }

    [Fact]
    public async Task AWaitingCall_CountsAsInFlightAndDelaysShutdown()
    {
        await CreateDocsCollectionAsync();
        Replication.Pause();
        var call = SendAsync(Frame(ValidRequest));
        await Eventually.TrueAsync(() => Replication.WaitingReads == 1);

        var idle = Server.Services.GetRequiredService<CallGate>().CloseAsync();

        (InFlight, idle.IsCompleted).Should().Be((1, false));
        Replication.Resume();
        (await call).StatusCode.Should().Be(StatusCode.OK);
        await idle;
    }

    private int InFlight => Server.Services.GetRequiredService<CallGate>().InFlight;

    private async Task CreateDocsCollectionAsync()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await LeadAsync(1);
    }

    private async Task<Status> SendAsync(byte[] body, params (string Name, string Value)[] headers)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(Server.Grpc, Path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(body),
        };
        request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/grpc");
        request.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        foreach (var (name, value) in headers)
        {
            request.Headers.Add(name, value);
        }

        using var response = await http.SendAsync(request);
        HttpHeaders trailers = response.Headers.Contains("grpc-status") ? response.Headers : response.TrailingHeaders;
        return new Status(
            Enum.Parse<StatusCode>(trailers.GetValues("grpc-status").Single()),
            trailers.TryGetValues("grpc-message", out var message) ? message.Single() : "");
    }

    private static byte[] Frame(IMessage message) => Frame(message.ToByteArray());

    private static byte[] Frame(byte[] message, byte flag = 0)
    {
        var frame = new byte[HeaderBytes + message.Length];
        frame[0] = flag;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        message.CopyTo(frame, HeaderBytes);
        return frame;
    }

    private static byte[] Compressed(IMessage message)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest, leaveOpen: true))
        {
            message.WriteTo(gzip);
        }

        return Frame(bytes.ToArray(), flag: 1);
    }
}
