using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>
/// Just enough of a worker for the recipes of changes 5, 10, 12, 14, 16, 18, 20 and 21. Its flags, codes, exit
/// codes and log lines are those of Vectron's worker. It has no Raft and no index, so it says nothing about real
/// builds.
/// </summary>
internal sealed class StandInWorker(Defect defect, string store, IStandInShards shards)
    : WorkerService.WorkerServiceBase
{
    /// <summary>The file that a hanging stand-in creates in its working folder.</summary>
    public const string HangMarker = "hanging";

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(200);

    private static bool IsSearchOnly => Environment.GetEnvironmentVariable("VECTRON_SEARCH_ONLY") == "1";

    // The first argument is the defect, and the others are the worker's flags.
    public static async Task Main(string[] args)
    {
        string Flag(string name) => args[Array.IndexOf(args, name) + 1];
        var hasLearners = Enum.TryParse<LearnerDefect>(args[0], out var learnerDefect);
        var splits = Enum.TryParse<SplitDefect>(args[0], out var splitDefect)
            ? new StandInSplits(splitDefect, Flag("-data-dir"))
            : null;
        var defect = hasLearners || splits is not null ? Defect.LacksRejoin : Enum.Parse<Defect>(args[0]);
        var store = Path.Combine(Flag("-data-dir"), "shared-pebble");
        var logs = Directory.CreateDirectory(Path.Combine(Flag("-data-dir"), $"node-{Flag("-node-id")}")).FullName;
        var id = ulong.Parse(Flag("-node-id"), CultureInfo.InvariantCulture);
        IStandInShards shards = hasLearners
            ? new StandInGroups(learnerDefect, id, Flag("-data-dir"))
            : new StandInShards(defect, id, store, logs);
        var worker = new StandInWorker(defect, store, shards);

        using var channel = GrpcChannel.ForAddress($"http://{Flag("-pd-addrs")}");
        var driver = new PlacementService.PlacementServiceClient(channel);
        await driver.ListWorkersAsync(new ListWorkersRequest());
        await driver.RegisterWorkerAsync(new RegisterWorkerRequest
        {
            RaftAddress = Flag("-raft-addr"),
            Capabilities = { worker.GetCapabilities(), splits is null ? Array.Empty<string>() : ["split"] },
            DiskBytes = splits is null ? 0 : 1L << 30,
            DataIncarnation =
                worker.GetIncarnation(defect == Defect.KeepsIncarnationInRaftFolder ? logs : Flag("-data-dir")),
        });

        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            IPEndPoint.Parse(Flag("-grpc-addr")), listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(worker).AddGrpc();
        builder.Services.AddSingleton(_ => new StandInSplitService(splitDefect, splits!));
        await using var app = builder.Build();
        _ = splits is null ? app.MapGrpcService<StandInWorker>() : app.MapGrpcService<StandInSplitService>();
        using var quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, _ => worker.DumpGoroutines());
        await app.StartAsync();
        var host = splits ?? (IStandInHost)shards;
        using var ticker = new PeriodicTimer(HeartbeatInterval);
        do
        {
            host.Apply((await driver.HeartbeatAsync(host.CreateHeartbeat())).Message);
        }
        while (await ticker.WaitForNextTickAsync());
    }

    public override Task<EmptyResponse> BatchStoreVector(BatchStoreRequest request, ServerCallContext context)
    {
        shards.Write(request.ShardId, request.Vectors.Select(point => point.Id));
        return Task.FromResult(new EmptyResponse());
    }

    public override Task<GetResponse> GetVector(IdRequest request, ServerCallContext context)
    {
        if (!shards.IsReady(request.ShardId))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "the shard has no leader"));
        }

        return shards.Read(request.ShardId).Contains(request.Id)
            ? Task.FromResult(new GetResponse { Vector = new Point { Id = request.Id } })
            : throw new RpcException(new Status(StatusCode.NotFound, $"vector with id {request.Id} not found"));
    }

    public override async Task<SearchResponse> Search(SearchRequest request, ServerCallContext context)
    {
        if (request.K < 0)
        {
            await MishandleNegativeKAsync();
        }

        if (request.K < 1 || request.Vector.Count != ListedShard.Dimension)
        {
            throw new RpcException(new Status(StatusCode.Unknown, "invalid query"));
        }

        return new SearchResponse { Ids = { defect == Defect.FindsNothing ? [] : shards.Read(request.ShardId) } };
    }

    private static void Exit(int code, string log)
    {
        Console.Error.WriteLine(log);
        Environment.Exit(code);
    }

    private string GetIncarnation(string folder)
    {
        if (defect == Defect.SendsNoIncarnation || (IsSearchOnly && defect != Defect.SendsIncarnationWhenSearchOnly))
        {
            return "";
        }

        var path = Path.Combine(folder, "incarnation");
        if (!File.Exists(path) || defect == Defect.ForgetsIncarnation)
        {
            File.WriteAllText(path, defect == Defect.SendsFixedIncarnation ? "host" : $"{Guid.NewGuid():N}");
        }

        return File.ReadAllText(path);
    }

    private List<string> GetCapabilities()
    {
        if (IsSearchOnly)
        {
            return ["search_only"];
        }

        var hasData = Directory.Exists(store) && defect != Defect.NeverAnnouncesData;
        List<string> capabilities = ["write", "full_snapshots"];
        if (hasData)
        {
            capabilities.Add("has_data");
        }

        if (defect != Defect.LacksRejoin)
        {
            capabilities.Add("rejoin");
        }

        if (shards is StandInGroups)
        {
            capabilities.Add("learner");
        }

        return capabilities;
    }

    private async Task MishandleNegativeKAsync()
    {
        switch (defect)
        {
            case Defect.PanicsAtNegativeK:
                Exit(2, "panic: runtime error: makeslice: len out of range\n\ngoroutine 1 [running]:");
                break;
            case Defect.ExitsAtNegativeK:
                Exit(1, "failed to serve gRPC: too many open files");
                break;
            case Defect.HangsAtNegativeK:
                await File.WriteAllTextAsync(HangMarker, "");
                await new TaskCompletionSource().Task;
                break;
        }
    }

    private void DumpGoroutines()
    {
        var cleanup = defect == Defect.RunsCleanup ? "idxhnsw.(*HNSW).StartCleanup.func1()" : "";
        Exit(2, $"SIGQUIT: quit\nstorage.(*PebbleDB).backgroundSyncLoop()\n{cleanup}");
    }
}
