using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>
/// Passes a series of valid calls to the contract checks. These calls set up three workers and the two-shard collection
/// "docs". A test then adds the response that it wants to check.
/// </summary>
internal sealed class ContractFixture
{
    private readonly ContractInspector inspector = new(SequentialChecks.Create());

    private ContractFixture()
    {
    }

    /// <summary>The timestamp of the next response.</summary>
    public TimeSpan Now { get; set; } = TimeSpan.FromSeconds(1);

    public IEnumerable<string> FailedChecks => inspector.Breaches.Select(breach => breach.CheckName).Distinct();

    public ImmutableArray<ContractBreach> Breaches => inspector.Breaches;

    public static ContractFixture WithWorkers()
    {
        var fixture = new ContractFixture();
        for (var id = 1; id <= 3; id++)
        {
            fixture.ObserveRegistration(id, $"{id}");
            fixture.ObserveHeartbeat(id, []);
        }

        return fixture;
    }

    /// <summary>
    /// Sets up three workers that have all received their assignments for "docs". No leader is reported yet.
    /// </summary>
    public static ContractFixture WithCollection()
    {
        var fixture = WithWorkers();
        fixture.Observe(
            new CreateCollectionRequest { Name = "docs", Dimension = 4, Distance = "Cosine" },
            new CreateCollectionResponse { Success = true });
        for (var id = 1; id <= 3; id++)
        {
            fixture.ObserveHeartbeat(id, CreateAssignments());
        }

        return fixture;
    }

    /// <summary>Like <see cref="WithCollection"/>, but worker 1 is reported as the leader of both shards.</summary>
    public static ContractFixture WithCollectionAndLeaders()
    {
        var fixture = WithCollection();
        fixture.ObserveCustomHeartbeat(CreateLeaderHeartbeat(1, leader: 1), CreateAssignments(bootstrap: false, leader: 1));
        fixture.Observe(CreateStatusRequest(), CreateStatusResponse());
        return fixture;
    }

    public static HeartbeatRequest CreateLeaderHeartbeat(ulong id, ulong leader) => new()
    {
        WorkerId = id.ToString(CultureInfo.InvariantCulture),
        RunningShards = { 1, 2 },
        ShardLeaderInfo =
        {
            new ShardLeaderInfo { ShardId = 1, LeaderId = leader },
            new ShardLeaderInfo { ShardId = 2, LeaderId = leader },
        },
    };

    public static GetCollectionStatusRequest CreateStatusRequest() => new() { Name = "docs" };

    public static GetCollectionStatusResponse CreateStatusResponse()
    {
        var status = new GetCollectionStatusResponse { Name = "docs", Dimension = 4, Distance = "cosine" };
        var ranges = KeyRange.SplitWhole(2);
        for (var i = 0; i < 2; i++)
        {
            status.Shards.Add(new ShardStatus
            {
                ShardId = (uint)i + 1,
                KeyRangeStart = ranges[i].Start,
                KeyRangeEnd = ranges[i].End,
                ShardEpoch = 1,
                Replicas = { 1, 2, 3 },
                ReplicaGrpcAddresses = { "g1:1", "g2:1", "g3:1" },
                LeaderId = 1,
                LeaderGrpcAddress = "g1:1",
                Ready = true,
            });
        }

        return status;
    }

    public static ListWorkersResponse CreateWorkerList()
    {
        var response = new ListWorkersResponse();
        response.Workers.AddRange(Enumerable.Range(1, 3).Select(id => new WorkerInfo
        {
            WorkerId = id.ToString(CultureInfo.InvariantCulture),
            GrpcAddress = $"g{id}:1",
            RaftAddress = $"r{id}:1",
            Healthy = true,
            State = WorkerState.Ready,
            Metadata = { ["role"] = "write" },
        }));
        return response;
    }

    public static JsonArray CreateAssignments(bool bootstrap = true, int leader = 0, int epoch = 1)
    {
        var ranges = KeyRange.SplitWhole(2);
        return [.. Enumerable.Range(0, 2).Select(i => new JsonObject
        {
            ["shard_info"] = new JsonObject
            {
                ["shard_id"] = i + 1,
                ["collection"] = "docs",
                ["key_range_start"] = ranges[i].Start,
                ["key_range_end"] = ranges[i].End,
                ["replicas"] = new JsonArray(1, 2, 3),
                ["leader_id"] = leader,
                ["epoch"] = epoch,
                ["dimension"] = 4,
                ["distance"] = "cosine",
                ["bootstrapped"] = !bootstrap,
                ["bootstrap_members"] = null,
            },
            ["initial_members"] = new JsonObject { ["1"] = "r1:1", ["2"] = "r2:1", ["3"] = "r3:1" },
            ["bootstrap"] = bootstrap,
        })];
    }

    public void ObserveRegistration(int worker, string assignedId) => Observe(
        new RegisterWorkerRequest { GrpcAddress = $"g{worker}:1", RaftAddress = $"r{worker}:1" },
        new RegisterWorkerResponse { WorkerId = assignedId, Success = true });

    public void ObserveHeartbeat(int worker, JsonArray assignments, ulong epoch = 1) =>
        ObserveCustomHeartbeat(new HeartbeatRequest { WorkerId = worker.ToString(CultureInfo.InvariantCulture) }, assignments, epoch);

    public void ObserveCustomHeartbeat(HeartbeatRequest request, JsonArray assignments, ulong epoch = 1) => Observe(
        request,
        new HeartbeatResponse { Ok = true, Message = assignments.ToJsonString(), AssignmentsEpoch = epoch });

    /// <summary>The number of collection deletions observed so far.</summary>
    public int DeletionCount => inspector.DeletionCount;

    /// <summary>Simulates asking the driver about "docs" and learning that it exists.</summary>
    public bool TryRecordExists() =>
        inspector.TryRecordExists(inspector.GetAnswerCount("docs"), CreateStatusResponse(), _ => { });

    /// <summary>Simulates asking the driver about "docs" and learning that it does not exist.</summary>
    public bool TryRecordDeleted(int? version = null) => inspector.TryRecordDeleted(
        version ?? inspector.GetAnswerCount("docs"), "docs", null, _ => { });

    /// <summary>Returns the collections whose status must be queried before the assignments are checked.</summary>
    public IEnumerable<string> GetCollectionsToVerify(int worker, JsonArray assignments) => inspector.GetCollectionsToVerify(
        new HeartbeatRequest { WorkerId = worker.ToString(CultureInfo.InvariantCulture) },
        new HeartbeatResponse { Ok = true, Message = assignments.ToJsonString() });

    /// <summary>
    /// Checks a heartbeat response that arrives late. <paramref name="deletionCountAtSend"/> is the value that
    /// <see cref="DeletionCount"/> had when the heartbeat was sent.
    /// </summary>
    public void ObserveDelayedHeartbeat(int deletionCountAtSend, int worker, JsonArray assignments) => Observe(
        new HeartbeatRequest { WorkerId = worker.ToString(CultureInfo.InvariantCulture) },
        new HeartbeatResponse { Ok = true, Message = assignments.ToJsonString(), AssignmentsEpoch = 1 },
        deletionCountAtSend: deletionCountAtSend);

    public void Observe(IMessage request, IMessage response, IMessage? recordedResponse = null, int deletionCountAtSend = int.MaxValue) => Inspect(new Exchange
    {
        Source = "test",
        Node = "pd:1",
        Method = request.Descriptor.Name[..^"Request".Length],
        Request = request,
        Response = response,
        RecordedResponse = recordedResponse,
        CompletedAt = Now,
        DeletionCountAtSend = deletionCountAtSend,
    });

    public void ObserveError(IMessage request, StatusCode status, int attempts = 1, string detail = "because") =>
        Inspect(new Exchange
        {
            Source = "test",
            Node = "pd:1",
            Method = request.Descriptor.Name[..^"Request".Length],
            Request = request,
            Status = status,
            ErrorDetail = detail,
            Attempts = attempts,
            CompletedAt = Now,
        });

    /// <summary>Records that the driver's state was replaced by an older copy without the driver's knowledge.</summary>
    public void RecordBackup() => inspector.RecordBackup();

    public void RecordSilentRestore() => inspector.RecordSilentRestore();

    private void Inspect(Exchange exchange) => inspector.Inspect(exchange);
}
