using System.Globalization;
using System.Text.Json.Nodes;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>Given the data that a release stored, this build returns the same responses as that release.</summary>
[Trait("Subject", "Replay")]
public sealed class ReleasedStateTests
{
    /// <summary>The sources in which a collection was created with an idempotency key.</summary>
    public static IEnumerable<object[]> DataSourcesWithACreation => ListSources(Release.All)
        .Where(row => row is not [_, "backup-frozen" or "node-1-restored" or "node-1-imported"])
        .Where(row => row is not ["68308c95" or "45e87240" or "5a21e5f1" or "c6b47936" or "6ce306d6", _])
        .Where(row => row is not ["2b1111ed" or "12f62503" or "85349f9c", _]);

    public static IEnumerable<object[]> NewestSources => ListSources([Release.Newest]);

    public static IEnumerable<object[]> EarlierSources => ListSources(Release.UnderTest.SkipLast(1));

    [Theory]
    [MemberData(nameof(EarlierSources))]
    [Trait("Category", "Long")]
    public Task ReadCalls_OnStateOfAnEarlierRelease_ReturnTheSameResponsesAsThatRelease(string commit, string source) =>
        ReadCalls_OnStateStoredByARelease_ReturnTheSameResponsesAsThatRelease(commit, source);

    [Theory]
    [MemberData(nameof(NewestSources))]
    public async Task ReadCalls_OnStateStoredByARelease_ReturnTheSameResponsesAsThatRelease(
        string commit, string source)
    {
        var state = await ReleasedData.ReadStateAsync(Release.Of(commit), source);
        await using var server = await StartServerAsync(state);

        var responses = await new ReadApiCaller(server.Channel.CreateCallInvoker(), GetValuesByFieldName(state)).CallAllAsync();

        var goldenPath = Release.Of(commit).GetGoldenFilePath($"data/{source}.answers.json");
        if (GoldenFiles.IsRecording)
        {
            GoldenFiles.WriteText(goldenPath, responses.ToJsonString() + "\n");
            return;
        }

        // One answer names a page of the manual, which has moved.
        var releasedResponses = JsonNode.Parse(GoldenFiles.ReadText(goldenPath)
            .Replace("/vectron-workers.md", "/appendices/vectron-workers.md", StringComparison.Ordinal));
        if (state.FeatureLevel >= Level2.CodedMessages)
        {
            // Ignore the message texts: the state stores only codes, and the wording for a code may change.
            JsonSubset.RemoveProperty(releasedResponses, "text");
        }

        // New clusters now get one shard for each collection. The stored value must still be the same.
        releasedResponses!["GetSettings { }"]!["settings"]![0]!["defaultValue"] = "1";
        RemoveRoutesToStoppedReplicas(releasedResponses, state);
        RemoveChangedRoutes(releasedResponses, state);

        if (state.FeatureLevel < Level13.LastingHistory)
        {
            RemoveSettingsFromHistory(releasedResponses, responses);
        }

        RemoveWhatFiltersNowAdd(releasedResponses, responses);

        var differences = JsonSubset.FindDifferences(releasedResponses, responses).ToArray();
        differences.Should().BeEmpty("data written by the released program must be read without any loss");
    }

    [Theory]
    [MemberData(nameof(DataSourcesWithACreation))]
    public async Task Write_RepeatedWithTheSameIdempotencyKey_ReturnsTheStoredOutcome(string commit, string source)
    {
        var state = await ReleasedData.ReadStateAsync(Release.Of(commit), source);
        await using var server = await StartServerAsync(state);
        // In some releases' data, "kept" comes from a restore or an import, and so has no idempotency key.
        var (name, distance) = commit switch
        {
            "9a5a4ed" => ("load-0-0", ""),
            "19397bf" => ("emptied-2", "euclidean"),
            "dd64dd6" => ("checked-2", "euclidean"),
            "496d7a4e" => ("caught-up", "euclidean"),
            "bd49cbf3" or "a1da9985" => ("kept", "cosine"),
            _ => ("kept", "dot"),
        };
        var request = new CreateCollectionRequest { Name = name, Dimension = state.Collections[name].Dimension, Distance = distance };
        var key = state.Idempotency.ByKey.First(record => record.Value.UnixMs == state.Collections[name].CreatedUnixMs).Key;

        await CreateAsync(new Metadata { { "idempotency-key", key } });

        var createWithoutKey = () => CreateAsync([]);
        (await createWithoutKey.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.AlreadyExists);

        // A key is valid only for the same call and request. Three releases created a custom collection.
        Task CreateAsync(Metadata headers) => commit switch
        {
            "e2cee9f" or "496d7a4e" =>
                CreateCustomAsync(headers, shards: 0, new() { RequiredCapabilities = { "full_snapshots" } }),
            "dd64dd6" => CreateCustomAsync(headers, shards: 3, new()),
            _ => server.Placement.CreateCollectionAsync(request, headers).ResponseAsync,
        };

        Task CreateCustomAsync(Metadata headers, int shards, PlacementRules rules) =>
            new CollectionService.CollectionServiceClient(server.Channel).CreateCustomCollectionAsync(
                new CreateCustomCollectionRequest
                {
                    Name = name,
                    Dimension = request.Dimension,
                    Distance = distance,
                    Shards = shards,
                    Rules = rules,
                },
                headers).ResponseAsync;
    }

    // Each row has a release's commit, and the name of one of its data directories or backups.
    private static IEnumerable<object[]> ListSources(IEnumerable<Release> releases) => releases.SelectMany(release =>
        ReleasedData.GetSources(release).Select(source => new object[] { release.Commit, source }));

    // The released versions routed gateways to replicas that were assigned to a worker but not running. That was a bug,
    // so remove those routes from the expected responses.
    private static void RemoveRoutesToStoppedReplicas(JsonNode releasedResponses, PlacementSnapshot state)
    {
        foreach (var name in state.Collections.Keys)
        {
            var routedAddresses = new HashSet<string>(StringComparer.Ordinal);
            foreach (var route in releasedResponses[$$"""GetCollectionStatus { "name": "{{name}}" }"""]!["shards"]!.AsArray())
            {
                var shard = state.Shards[route!["shardId"]!.GetValue<ulong>()];
                var stoppedAddresses = shard.Replicas.Select(id => state.Workers[id])
                    .Where(worker => shard.Bootstrapped && worker.GetStoppedSinceUnixMs(shard.Id) != 0).Select(worker => worker.GrpcAddress).ToArray();
                var addresses = route["replicaGrpcAddresses"]!.AsArray();
                addresses.RemoveAll(address => stoppedAddresses.Contains(address!.GetValue<string>()));
                routedAddresses.UnionWith(addresses.GetValues<string>());
            }

            (releasedResponses[$$"""ListWorkersForCollection { "collection": "{{name}}" }"""] as JsonObject)?["grpcAddresses"]!.AsArray()
                .RemoveAll(address => !routedAddresses.Contains(address!.GetValue<string>()));
        }
    }

    // Routes follow today's rules at every level. Old releases ignored a doubt, and a mark in a neighbouring shard.
    private static bool HasChangedRoute(PlacementSnapshot state, Shard shard) =>
        (state.FeatureLevel < Level12.CutOffFollowers
            && state.GetReplicas(shard).Any(replica => replica.Reason == CopyReason.Doubt))
        || state.Collections[shard.Collection].Routes.ShardIds.Where(id => id != shard.Id)
            .SelectMany(id => state.GetReplicas(state.Shards[id]))
            .Any(replica => replica.IsMarked && shard.Replicas.Contains(replica.WorkerId));

    private static void RemoveChangedRoutes(JsonNode releasedResponses, PlacementSnapshot state)
    {
        var routedShards = state.Shards.Values.Where(shard => shard is { Retiring: false, IsForming: false });
        foreach (var shard in routedShards.Where(shard => HasChangedRoute(state, shard)))
        {
            var status = releasedResponses[$$"""GetCollectionStatus { "name": "{{shard.Collection}}" }"""]!;
            var route = status["shards"]!.AsArray().Single(each => (ulong)each!["shardId"]! == shard.Id)!.AsObject();
            route.Remove("leaderId");
            route.Remove("leaderGrpcAddress");
            route.Remove("replicaGrpcAddresses");
            releasedResponses[$$"""ListWorkersForCollection { "collection": "{{shard.Collection}}" }"""]?.AsObject()
                .Remove("grpcAddresses");
        }
    }

    // A filter now also finds the entries of other subjects that involve its object, such as a worker's moves.
    private static void RemoveWhatFiltersNowAdd(JsonNode releasedResponses, JsonNode responses)
    {
        foreach (var (call, released) in releasedResponses.AsObject())
        {
            if (call.StartsWith("GetHistory { \"", StringComparison.Ordinal)
                && released is JsonObject
                && responses[call]?["entries"] is JsonArray entries)
            {
                var releasedEntries = released["entries"]?.AsArray() ?? [];
                entries.RemoveAll(entry => !releasedEntries.Any(each => Identify(each!) == Identify(entry!)));
            }
        }

        static (string?, string?, string?) Identify(JsonNode entry) =>
            ((string?)entry["revision"], (string?)entry["subject"], (string?)entry["shardId"]);
    }

    // The history now also lists the changes of settings. On a full page, they take the places of the oldest events.
    private static void RemoveSettingsFromHistory(JsonNode releasedResponses, JsonNode responses)
    {
        const string Call = "GetHistory { }";
        if (releasedResponses[Call] is not JsonObject released || responses[Call]!["entries"] is not JsonArray entries)
        {
            return;
        }

        var removedCount = entries.RemoveAll(entry => (string?)entry!["subject"] == "settings");
        if (responses[Call]!["more"]?.GetValue<bool>() is true && released["entries"] is JsonArray releasedEntries)
        {
            releasedEntries.RemoveRange(0, Math.Clamp(releasedEntries.Count - entries.Count, 0, removedCount));
            released.Remove("more");
        }
    }

    // Run the server as a follower, so that the scheduler changes nothing. Hold it at the state's level, because a
    // cluster that is about to leave the first level already lists the settings of later ones.
    private static Task<RunningServer> StartServerAsync(PlacementSnapshot state)
    {
        var time = new FixedTimeProvider(state.ClockUnixMs);
        var replication = new InMemoryReplicationHost(time) { MaxFeatureLevel = state.FeatureLevel };
        replication.Restore(state);
        replication.UpdateStatus(status => status with { Role = RaftRole.Follower, LastIndex = state.AppliedIndex });
        return RunningServer.StartAsync(replication, time);
    }

    private static Dictionary<string, string[]> GetValuesByFieldName(PlacementSnapshot state) => new(StringComparer.Ordinal)
    {
        ["collection"] = [.. state.Collections.Keys],
        ["name"] = [.. state.Collections.Keys],
        ["worker_id"] = [.. state.Workers.Keys.Select(id => id.ToString(CultureInfo.InvariantCulture))],
    };
}
