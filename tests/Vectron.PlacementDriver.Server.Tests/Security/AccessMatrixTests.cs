using System.Reflection;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>
/// Tries every call of every service as every kind of caller. The table repeats the access policy on purpose, as an
/// independent check.
/// </summary>
public sealed class AccessMatrixTests(SecureServer server) : IClassFixture<SecureServer>
{
    private const string Placement = "/vectron.placementdriver.v1.PlacementService/";
    private const string Peer = "/vectron.placementdriver.peer.v1.PeerService/";
    private const string Admin = "/vectron.placementdriver.admin.v1.";

    // w: worker, g: gateway, o: operator, p: peer, *: anyone, even without credentials.
    private static readonly Dictionary<string, string> AllowedRoles = new(StringComparer.Ordinal)
    {
        [Placement + "GetWorker"] = "wgo",
        [Placement + "RegisterWorker"] = "w",
        [Placement + "Heartbeat"] = "w",
        [Placement + "ListWorkers"] = "wgo",
        [Placement + "Rebalance"] = "o",
        [Placement + "CreateCollection"] = "go",
        [Placement + "ListCollections"] = "wgo",
        [Placement + "DeleteCollection"] = "go",
        [Placement + "GetCollectionStatus"] = "wgo",
        [Placement + "GetLeader"] = "wgo",
        [Placement + "RegisterReranker"] = "w",
        [Placement + "RerankerHeartbeat"] = "w",
        [Placement + "ListRerankers"] = "wgo",
        [Placement + "GetReranker"] = "wgo",
        [Placement + "ListWorkersForCollection"] = "wgo",
        [Placement + "DrainWorker"] = "o",
        [Placement + "RemoveWorker"] = "o",
        [Admin + "MemberService/ReadmitMember"] = "o",
        [Admin + "MemberService/AddMember"] = "o",
        [Admin + "MemberService/RemoveMember"] = "o",
        [Admin + "MemberService/TransferLeadership"] = "o",
        [Admin + "WatchService/Watch"] = "wgo",
        [Admin + "BackupService/TakeBackup"] = "o",
        [Admin + "BackupService/BeginRestore"] = "o",
        [Admin + "ImportService/ImportCluster"] = "o",
        [Admin + "BackupService/AddRestorePart"] = "o",
        [Admin + "BackupService/FinishRestore"] = "o",
        [Admin + "BackupService/AbandonRestore"] = "o",
        [Admin + "ClusterService/GetClusterStatus"] = "o",
        [Admin + "ClusterService/GetSettings"] = "o",
        [Admin + "ClusterService/UpdateSettings"] = "o",
        [Admin + "ClusterService/GetSettingsHistory"] = "o",
        [Admin + "WorkerService/UndrainWorker"] = "o",
        [Admin + "WorkerService/SetMaintenance"] = "o",
        [Admin + "WorkerService/DeclareDiskLost"] = "o",
        [Admin + "WorkerService/DescribeWorkers"] = "o",
        [Admin + "WorkerService/DescribeCopies"] = "o",
        [Admin + "WorkerService/MarkCopies"] = "o",
        [Admin + "WorkerService/ConfirmCopies"] = "o",
        [Admin + "CollectionService/CreateCustomCollection"] = "o",
        [Admin + "CollectionService/SetDeleteProtection"] = "o",
        [Admin + "OperationsService/MoveReplica"] = "o",
        [Admin + "OperationsService/CancelMove"] = "o",
        [Admin + "OperationsService/ExplainShard"] = "o",
        [Admin + "OperationsService/PlanMoves"] = "o",
        [Admin + "OperationsService/ApplyPlan"] = "o",
        [Admin + "OperationsService/CanStop"] = "o",
        [Admin + "OperationsService/GetProgress"] = "o",
        [Admin + "OperationsService/GetHistory"] = "o",
        [Admin + "OperationsService/PauseScheduling"] = "o",
        [Admin + "OperationsService/ResumeScheduling"] = "o",
        [Admin + "OperationsService/GetScheduling"] = "o",
        [Admin + "OperationsService/DeclareRestore"] = "o",
        [Admin + "OperationsService/LeaveFreeze"] = "o",
        [Admin + "DryRunService/DryRun"] = "o",
        [Admin + "CollectionService/GetPlacement"] = "o",
        [Admin + "CollectionService/SetPlacement"] = "o",
        [Peer + "Hello"] = "p",
        [Peer + "PreVote"] = "p",
        [Peer + "Vote"] = "p",
        [Peer + "AppendEntries"] = "p",
        [Peer + "StreamEntries"] = "p",
        [Peer + "InstallSnapshot"] = "p",
        [Peer + "Resign"] = "p",
        [Peer + "StandForElection"] = "p",
        [Peer + "Synchronize"] = "p",
        [Peer + "ReadIndex"] = "p",
        [Peer + "Propose"] = "p",
        [Peer + "Describe"] = "p",
        [Peer + "CompareState"] = "p",
        [Peer + "AskTerm"] = "p",
        ["/grpc.health.v1.Health/Check"] = "*",
        ["/grpc.health.v1.Health/Watch"] = "*",
        ["/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"] = "wgo",
        ["/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"] = "wgo",
    };

    private static readonly Dictionary<string, MethodType> Calls = Services().SelectMany(service => service.Methods)
        .ToDictionary(method => $"/{method.Service.FullName}/{method.Name}", TypeOf);

    public static TheoryData<string, string> CallsAndCallers
    {
        get
        {
            var cells = new TheoryData<string, string>();
            foreach (var call in Calls.Keys)
            {
                foreach (var caller in SecureServer.AllCallers)
                {
                    cells.Add(call, caller);
                }
            }

            return cells;
        }
    }

    [Fact]
    public void Policy_CoversEveryCall()
    {
        Calls.Keys.Where(call => AccessPolicy.OfCall(call) is null).Should().BeEmpty(
            "with TLS, a call without a rule is refused for all callers: add it to AccessPolicy and to this table");
        Calls.Keys.Should().BeEquivalentTo(AllowedRoles.Keys, "the table in this test must list every call");
    }

    [Theory]
    [MemberData(nameof(CallsAndCallers))]
    public async Task Call_ByEachCaller_IsAllowedAsTheTableSays(string call, string caller)
    {
        var role = caller.Split(' ')[0] is "worker" or "gateway" or "operator" or "peer" ? caller[..1] : "";
        var isAllowed = AllowedRoles[call] is var roles && (roles == "*" || (role.Length > 0 && roles.Contains(role, StringComparison.Ordinal)));
        // The Raft listener does not accept tokens. Peers must authenticate with a certificate in the handshake.
        var isPeerCall = call.StartsWith(Peer, StringComparison.Ordinal);

        var status = await server.CallAsync(caller, call, Calls[call]);

        if (isAllowed)
        {
            status.StatusCode.Should().NotBe(StatusCode.Unauthenticated).And.NotBe(StatusCode.PermissionDenied);
            status.DebugException.Should().BeNull("the status comes from the server, not from a transport error");
        }
        else if (isPeerCall)
        {
            status.StatusCode.Should().BeOneOf([StatusCode.Unavailable, StatusCode.Internal], "the handshake fails");
        }
        else
        {
            status.StatusCode.Should().Be(role.Length > 0 ? StatusCode.PermissionDenied : StatusCode.Unauthenticated, status.Detail);
        }
    }

    [Theory]
    [InlineData("none")]
    [InlineData("worker")]
    [InlineData("gateway")]
    [InlineData("operator")]
    [InlineData("peer")]
    public async Task Call_WithAnUnusualSpellingOfItsPath_NeverReachesAHandler(string caller)
    {
        using var client = new HttpClient(server.HandlerOf(caller)) { Timeout = TimeSpan.FromSeconds(20) };
        var violations = new List<string>();
        foreach (var (call, roles) in AllowedRoles.Where(entry => caller == "peer" || !entry.Key.StartsWith(Peer, StringComparison.Ordinal)))
        {
            var listener = call.StartsWith(Peer, StringComparison.Ordinal) ? server.Server.Raft : server.Server.Grpc;
            var isAllowed = roles == "*" || (caller != "none" && roles.Contains(caller[0], StringComparison.Ordinal));
            foreach (var (spelling, rewrite) in RawPathCall.UnusualSpellings)
            {
                var status = await RawPathCall.SendAsync(client, listener, rewrite(call));
                if (status != StatusCode.Unimplemented
                    && (isAllowed || status is not (StatusCode.Unauthenticated or StatusCode.PermissionDenied)))
                {
                    violations.Add($"{rewrite(call)} ({spelling}): {status}");
                }
            }
        }

        violations.Should().BeEmpty();
    }

    private static MethodType TypeOf(MethodDescriptor method) => (method.IsClientStreaming, method.IsServerStreaming) switch
    {
        (false, false) => MethodType.Unary,
        (false, true) => MethodType.ServerStreaming,
        (true, false) => MethodType.ClientStreaming,
        _ => MethodType.DuplexStreaming,
    };

    private static IEnumerable<ServiceDescriptor> Services() =>
        new[] { typeof(PlacementService), typeof(Grpc.Health.V1.Health), typeof(Grpc.Reflection.V1Alpha.ServerReflection) }
            .SelectMany(type => type.Assembly.GetTypes())
            .Select(type => type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null))
            .OfType<ServiceDescriptor>()
            .Where(service => service.File.Package != "vectron.worker.v1") // Workers serve it, not the driver.
            .DistinctBy(service => service.FullName);
}
