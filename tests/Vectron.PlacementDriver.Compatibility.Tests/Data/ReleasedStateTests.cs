using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>This build gives the same answers as the release for the data that the release stored.</summary>
public sealed class ReleasedStateTests
{
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The data directory and the backup of each release.</summary>
    public static TheoryData<string, bool> Stores
    {
        get
        {
            var stores = new TheoryData<string, bool>();
            foreach (var release in Release.Checked)
            {
                stores.Add(release.Commit, false);
                stores.Add(release.Commit, true);
            }

            return stores;
        }
    }

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task Answers_FromStoredState_MatchTheReleasedProgram(string commit, bool backup)
    {
        var state = await ReleasedData.ReadAsync(Release.Of(commit), backup);
        await using var server = await ServeAsync(state);

        var answers = await new ReadCalls(server.Channel.CreateCallInvoker(), Subjects(state)).AskAllAsync();

        var path = Release.Of(commit).PathOf(backup ? "data/backup.answers.json" : "data/node-1.answers.json");
        if (GoldenFiles.Recording)
        {
            await File.WriteAllTextAsync(path, answers.ToJsonString(Readable) + "\n");
            return;
        }

        var released = JsonNode.Parse(await File.ReadAllTextAsync(path));
        if (state.FeatureLevel >= FeatureLevels.CodedMessages)
        {
            // Ignore the texts: the state stores only codes, and the wording for a code may change.
            JsonParts.Remove(released, "text");
        }

        RemoveRoutesToStoppedReplicas(released!, state);
        var missing = JsonParts.Missing(released, answers).ToArray();
        missing.Should().BeEmpty("data written by the released program must open completely");
    }

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task Write_RepeatedUnderItsKey_IsAnsweredFromTheStoredOutcome(string commit, bool backup)
    {
        var state = await ReleasedData.ReadAsync(Release.Of(commit), backup);
        await using var server = await ServeAsync(state);
        var request = new CreateCollectionRequest { Name = "kept", Dimension = state.Collections["kept"].Dimension, Distance = "dot" };
        var key = state.Idempotency.ByKey.Single(record => record.Value.UnixMs == state.Collections["kept"].CreatedUnixMs).Key;

        await server.Placement.CreateCollectionAsync(request, new Metadata { { "idempotency-key", key } });

        var again = async () => await server.Placement.CreateCollectionAsync(request);
        (await again.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.AlreadyExists);
    }

    // The releases routed gateways to replicas that had not been started yet. That was a bug, so remove those routes
    // from the expected answers.
    private static void RemoveRoutesToStoppedReplicas(JsonNode released, PlacementSnapshot state)
    {
        foreach (var name in state.Collections.Keys)
        {
            var routed = new HashSet<string>(StringComparer.Ordinal);
            foreach (var route in released[$$"""GetCollectionStatus { "name": "{{name}}" }"""]!["shards"]!.AsArray())
            {
                var shard = state.Shards[route!["shardId"]!.GetValue<ulong>()];
                var stopped = shard.Replicas.Select(id => state.Workers[id])
                    .Where(worker => shard.Bootstrapped && worker.StoppedSince(shard.Id) != 0).Select(worker => worker.GrpcAddress).ToArray();
                var addresses = route["replicaGrpcAddresses"]!.AsArray();
                addresses.RemoveAll(address => stopped.Contains(address!.GetValue<string>()));
                routed.UnionWith(addresses.GetValues<string>());
            }

            (released[$$"""ListWorkersForCollection { "collection": "{{name}}" }"""] as JsonObject)?["grpcAddresses"]!.AsArray()
                .RemoveAll(address => !routed.Contains(address!.GetValue<string>()));
        }
    }

    // Serve as a follower, so that the scheduler changes nothing.
    private static Task<RunningServer> ServeAsync(PlacementSnapshot state)
    {
        var time = new FrozenTime(state.ClockUnixMs);
        var replication = new InMemoryReplicationHost(time);
        replication.Restore(state);
        replication.Become(status => status with { Role = RaftRole.Follower, LastIndex = state.AppliedIndex });
        return RunningServer.StartAsync(replication, time);
    }

    private static Dictionary<string, string[]> Subjects(PlacementSnapshot state) => new(StringComparer.Ordinal)
    {
        ["collection"] = [.. state.Collections.Keys],
        ["name"] = [.. state.Collections.Keys],
        ["worker_id"] = [.. state.Workers.Keys.Select(id => id.ToString(CultureInfo.InvariantCulture))],
    };
}
