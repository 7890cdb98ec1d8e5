using System.IO.Compression;
using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Takeover;

/// <summary>
/// Imitates the earlier placement driver, which was written in Go, by replaying recorded traffic up to a chosen time.
/// Each request gets the latest response that was recorded for the same request. Methods that are not replayed return
/// UNIMPLEMENTED, as an older driver would.
/// </summary>
internal sealed class RecordedDriver : PlacementService.PlacementServiceBase, IAsyncDisposable
{
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    private readonly Dictionary<string, (long Ms, JsonElement Response)> responsesByCall = [];
    private readonly Dictionary<string, long> deletionTimesMs = [];
    private WebApplication? app;

    /// <summary>The host:port that the driver listens on.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Modifies each response before it is sent.</summary>
    public Action<IMessage> ModifyResponse { get; set; } = _ => { };

    /// <summary>The error that ListWorkersForCollection returns. The default is UNIMPLEMENTED.</summary>
    public Status ListWorkersForCollectionError { get; set; } = new(StatusCode.Unimplemented, "");

    /// <summary>Starts a driver that replays the recording up to the given time, in milliseconds from its start.</summary>
    public static async Task<RecordedDriver> StartAsync(long untilMs)
    {
        var driver = new RecordedDriver();
        driver.LoadRecording(untilMs);
        await driver.StartServerAsync();
        return driver;
    }

    public override Task<ListWorkersResponse> ListWorkers(ListWorkersRequest request, ServerCallContext context) =>
        GetRecordedResponseAsync<ListWorkersResponse>("ListWorkers {}");

    public override async Task<ListCollectionsResponse> ListCollections(ListCollectionsRequest request, ServerCallContext context)
    {
        var response = await GetRecordedResponseAsync<ListCollectionsResponse>("ListCollections {}");
        foreach (var name in deletionTimesMs.Where(deletion => deletion.Value > responsesByCall["ListCollections {}"].Ms).Select(deletion => deletion.Key))
        {
            response.Collections.Remove(name);
        }

        return response;
    }

    public override Task<GetCollectionStatusResponse> GetCollectionStatus(GetCollectionStatusRequest request, ServerCallContext context) =>
        GetRecordedResponseAsync<GetCollectionStatusResponse>($$"""GetCollectionStatus {"name":"{{request.Name}}"}""");

    public override Task<ListWorkersForCollectionResponse> ListWorkersForCollection(
        ListWorkersForCollectionRequest request, ServerCallContext context) => throw new RpcException(ListWorkersForCollectionError);

    public async ValueTask DisposeAsync()
    {
        if (app is not null)
        {
            await app.DisposeAsync();
        }
    }

    private Task<T> GetRecordedResponseAsync<T>(string callKey)
        where T : IMessage<T>, new()
    {
        if (!responsesByCall.TryGetValue(callKey, out var recorded))
        {
            throw new RpcException(new Status(StatusCode.NotFound, callKey));
        }

        var message = Parser.Parse<T>(recorded.Response.GetRawText());
        ModifyResponse(message);
        return Task.FromResult(message);
    }

    private void LoadRecording(long untilMs)
    {
        using var file = new GZipStream(
            File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Traces", "four-workers.jsonl.gz")), CompressionMode.Decompress);
        using var reader = new StreamReader(file);
        while (reader.ReadLine() is { } line)
        {
            var call = JsonDocument.Parse(line).RootElement;
            var (timeMs, method) = (call.GetProperty("ms").GetInt64(), call.GetProperty("method").GetString()!);
            if (timeMs > untilMs)
            {
                return;
            }

            responsesByCall[$"{method} {call.GetProperty("request").GetRawText()}"] = (timeMs, call.GetProperty("response"));
            if (method == "DeleteCollection")
            {
                deletionTimesMs[call.GetProperty("request").GetProperty("name").GetString()!] = timeMs;
            }
        }
    }

    private async Task StartServerAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(this);
        app = builder.Build();
        app.MapGrpcService<RecordedDriver>();
        await app.StartAsync();
        Address = new Uri(app.Urls.Single()).Authority;
    }
}
