using System.Text.Json;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>
/// The entry point of this assembly, which a session starts as one worker or one gateway. Unlike the simulator's
/// clients, each is a process that has its own proxy and can be killed. They dial and retry as Vectron's programs do,
/// and print a line for each call.
/// </summary>
internal static class PlainClients
{
    /// <summary>Runs <c>worker PROXY HOST</c> or <c>gateway PROXY COLLECTION</c> until the process is ended.</summary>
    public static Task Main(string[] args) => args switch
    {
        ["worker", var proxy, var host] => RunWorkerAsync(proxy, host),
        ["gateway", var proxy, var collection] => RunGatewayAsync(proxy, collection),
        _ => throw new ArgumentException("usage: worker PROXY HOST, or gateway PROXY COLLECTION", nameof(args)),
    };

    // The worker runs every shard of its list, and reports the shard's first replica as the leader.
    private static async Task RunWorkerAsync(string proxy, string host)
    {
        using var client = ProbingClient.ForWorker([proxy], TimeProvider.System);
        var registration = new RegisterWorkerRequest { GrpcAddress = $"{host}:9090", RaftAddress = $"{host}:9191" };
        string? id = null;
        ShardLeaderInfo[] shards = [];
        await RepeatAsync(TimeSpan.FromSeconds(1), async () =>
        {
            id ??= (await client.CallAsync<RegisterWorkerResponse>("RegisterWorker", registration, default))
                .Answer.Value.WorkerId;
            var heartbeat = new HeartbeatRequest
            {
                WorkerId = id,
                RunningShards = { shards.Select(shard => shard.ShardId) },
                ShardLeaderInfo = { shards },
            };
            var (answer, _) = await client.CallAsync<HeartbeatResponse>("Heartbeat", heartbeat, default);
            if (!answer.Value.Ok)
            {
                return $"failed {answer.Value.Message}";
            }

            shards = ReadShards(answer.Value.Message);
            return "fresh";
        });
    }

    private static async Task RunGatewayAsync(string proxy, string collection)
    {
        using var client = ProbingClient.ForGateway([proxy], TimeProvider.System);
        var lookup = new GetWorkerRequest { Collection = collection, VectorId = "chair" };
        await RepeatAsync(TimeSpan.FromMilliseconds(50), async () =>
        {
            var (answer, isStale) = await client.CallAsync<GetWorkerResponse>("GetWorker", lookup, default);
            return $"{(isStale ? "stale" : "fresh")} {answer.Value.GrpcAddress}";
        });
    }

    private static async Task RepeatAsync(TimeSpan interval, Func<Task<string>> call)
    {
        using var timer = new PeriodicTimer(interval);
        while (await timer.WaitForNextTickAsync())
        {
            try
            {
                Console.WriteLine(await call());
            }
            catch (RpcException failure)
            {
                Console.WriteLine($"failed {failure.StatusCode} {failure.Status.Detail}");
            }
        }
    }

    private static ShardLeaderInfo[] ReadShards(string assignments)
    {
        using var json = JsonDocument.Parse(assignments);
        return
        [
            .. json.RootElement.EnumerateArray()
                .Select(assignment => assignment.GetProperty("shard_info"))
                .Select(shard => new ShardLeaderInfo
                {
                    ShardId = shard.GetProperty("shard_id").GetUInt64(),
                    LeaderId = shard.GetProperty("replicas")[0].GetUInt64(),
                }),
        ];
    }
}
