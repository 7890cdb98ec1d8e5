using System.Reflection;
using FluentAssertions.Execution;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>
/// Calls every method of every service with each kind of caller identity. The <see cref="AllowedRoles"/> table
/// deliberately duplicates the access policy, as an independent check.
/// </summary>
public sealed class AccessMatrixTests(SecureServer server) : IClassFixture<SecureServer>
{
    private const string PlacementPrefix = "/vectron.placementdriver.v1.PlacementService/";
    private const string PeerPrefix = "/vectron.placementdriver.peer.v1.PeerService/";
    private const string AdminPrefix = "/vectron.placementdriver.admin.v1.";

    // w: worker, g: gateway, o: operator, p: peer, *: anyone, even without credentials.
    private static readonly Dictionary<string, string> AllowedRoles = new(StringComparer.Ordinal)
    {
        [PlacementPrefix + "GetWorker"] = "wgo",
        [PlacementPrefix + "RegisterWorker"] = "w",
        [PlacementPrefix + "Heartbeat"] = "w",
        [PlacementPrefix + "ListWorkers"] = "wgo",
        [PlacementPrefix + "Rebalance"] = "o",
        [PlacementPrefix + "CreateCollection"] = "go",
        [PlacementPrefix + "ListCollections"] = "wgo",
        [PlacementPrefix + "DeleteCollection"] = "go",
        [PlacementPrefix + "GetCollectionStatus"] = "wgo",
        [PlacementPrefix + "GetLeader"] = "wgo",
        [PlacementPrefix + "RegisterReranker"] = "w",
        [PlacementPrefix + "RerankerHeartbeat"] = "w",
        [PlacementPrefix + "ListRerankers"] = "wgo",
        [PlacementPrefix + "GetReranker"] = "wgo",
        [PlacementPrefix + "ListWorkersForCollection"] = "wgo",
        [PlacementPrefix + "DrainWorker"] = "o",
        [PlacementPrefix + "RemoveWorker"] = "o",
        [AdminPrefix + "MemberService/ReadmitMember"] = "o",
        [AdminPrefix + "MemberService/AddMember"] = "o",
        [AdminPrefix + "MemberService/RemoveMember"] = "o",
        [AdminPrefix + "MemberService/TransferLeadership"] = "o",
        [AdminPrefix + "WatchService/Watch"] = "wgo",
        [AdminPrefix + "BackupService/TakeBackup"] = "o",
        [AdminPrefix + "BackupService/BeginRestore"] = "o",
        [AdminPrefix + "ImportService/ImportCluster"] = "o",
        [AdminPrefix + "BackupService/AddRestorePart"] = "o",
        [AdminPrefix + "BackupService/FinishRestore"] = "o",
        [AdminPrefix + "BackupService/AbandonRestore"] = "o",
        [AdminPrefix + "ClusterService/GetClusterStatus"] = "o",
        [AdminPrefix + "ClusterService/GetSettings"] = "o",
        [AdminPrefix + "ClusterService/UpdateSettings"] = "o",
        [AdminPrefix + "ClusterService/GetSettingsHistory"] = "o",
        [AdminPrefix + "WorkerService/UndrainWorker"] = "o",
        [AdminPrefix + "WorkerService/SetMaintenance"] = "o",
        [AdminPrefix + "WorkerService/DeclareDiskLost"] = "o",
        [AdminPrefix + "WorkerService/DeclareDiskSound"] = "o",
        [AdminPrefix + "WorkerService/DescribeWorkers"] = "o",
        [AdminPrefix + "WorkerService/DescribeCopies"] = "o",
        [AdminPrefix + "WorkerService/MarkCopies"] = "o",
        [AdminPrefix + "WorkerService/RecordScrub"] = "o",
        [AdminPrefix + "WorkerService/ConfirmCopies"] = "o",
        [AdminPrefix + "CollectionService/CreateCustomCollection"] = "o",
        [AdminPrefix + "CollectionService/SetDeleteProtection"] = "o",
        [AdminPrefix + "OperationsService/MoveReplica"] = "o",
        [AdminPrefix + "OperationsService/CancelMove"] = "o",
        [AdminPrefix + "OperationsService/ExplainShard"] = "o",
        [AdminPrefix + "OperationsService/PlanMoves"] = "o",
        [AdminPrefix + "OperationsService/ApplyPlan"] = "o",
        [AdminPrefix + "OperationsService/CanStop"] = "o",
        [AdminPrefix + "OperationsService/GetProgress"] = "o",
        [AdminPrefix + "OperationsService/GetHistory"] = "o",
        [AdminPrefix + "OperationsService/PauseScheduling"] = "o",
        [AdminPrefix + "OperationsService/ResumeScheduling"] = "o",
        [AdminPrefix + "OperationsService/GetScheduling"] = "o",
        [AdminPrefix + "OperationsService/DeclareRestore"] = "o",
        [AdminPrefix + "OperationsService/LeaveFreeze"] = "o",
        [AdminPrefix + "DryRunService/DryRun"] = "o",
        [AdminPrefix + "CollectionService/GetPlacement"] = "o",
        [AdminPrefix + "CollectionService/SetPlacement"] = "o",
        [PeerPrefix + "Hello"] = "p",
        [PeerPrefix + "PreVote"] = "p",
        [PeerPrefix + "Vote"] = "p",
        [PeerPrefix + "AppendEntries"] = "p",
        [PeerPrefix + "StreamEntries"] = "p",
        [PeerPrefix + "InstallSnapshot"] = "p",
        [PeerPrefix + "Resign"] = "p",
        [PeerPrefix + "StandForElection"] = "p",
        [PeerPrefix + "Synchronize"] = "p",
        [PeerPrefix + "ReadIndex"] = "p",
        [PeerPrefix + "Propose"] = "p",
        [PeerPrefix + "Describe"] = "p",
        [PeerPrefix + "CompareState"] = "p",
        [PeerPrefix + "ChangeMembers"] = "p",
        [PeerPrefix + "AskTerm"] = "p",
        ["/grpc.health.v1.Health/Check"] = "*",
        ["/grpc.health.v1.Health/Watch"] = "*",
        ["/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"] = "wgo",
        ["/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"] = "wgo",
    };

    private static readonly Dictionary<string, MethodType> MethodTypesByPath = GetServices().SelectMany(service => service.Methods)
        .ToDictionary(method => $"/{method.Service.FullName}/{method.Name}", GetMethodType);

    public static TheoryData<string> Calls => [.. MethodTypesByPath.Keys.Where(call => !IsSlow(call))];

    public static TheoryData<string> SlowCalls => [.. MethodTypesByPath.Keys.Where(IsSlow)];

    [Fact]
    public void Policy_CoversEveryCall()
    {
        MethodTypesByPath.Keys.Where(call => AccessPolicy.FindMethodRule(call) is null).Should().BeEmpty(
            "with TLS, a call without a rule is refused for all callers: add it to AccessPolicy and to this table");
        MethodTypesByPath.Keys.Should().BeEquivalentTo(AllowedRoles.Keys, "the table in this test must list every call");
    }

    [Theory]
    [MemberData(nameof(Calls))]
    [Trait("Category", "Long")]
    public async Task Call_ByEachCaller_IsAllowedOnlyForTheListedRoles(string call)
    {
        foreach (var caller in SecureServer.AllCallers)
        {
            await ShouldFollowTheTableAsync(call, caller);
        }
    }

    [Theory]
    [MemberData(nameof(SlowCalls))]
    [Trait("Category", "Long")]
    public Task PeerCall_ByEachCaller_IsAllowedOnlyForPeers(string call) =>
        Call_ByEachCaller_IsAllowedOnlyForTheListedRoles(call);

    [Theory]
    [InlineData("none")]
    [InlineData("worker")]
    [InlineData("gateway")]
    [InlineData("operator")]
    [InlineData("peer")]
    [Trait("Category", "Long")]
    public async Task Call_WithAnUnusualSpellingOfItsPath_NeverReachesAHandler(string caller)
    {
        using var client = new HttpClient(server.CreateHandler(caller)) { Timeout = TimeSpan.FromSeconds(20) };
        var violations = new List<string>();
        foreach (var (call, roles) in AllowedRoles.Where(entry => caller == "peer" || !entry.Key.StartsWith(PeerPrefix, StringComparison.Ordinal)))
        {
            var listener = call.StartsWith(PeerPrefix, StringComparison.Ordinal) ? server.Server.Raft : server.Server.Grpc;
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

    // Each refused caller costs a peer call a new TLS handshake. So the short run makes only one kind of them.
    private static bool IsSlow(string call) =>
        call.StartsWith(PeerPrefix, StringComparison.Ordinal) && call != PeerPrefix + "Hello";

    private static MethodType GetMethodType(MethodDescriptor method) => (method.IsClientStreaming, method.IsServerStreaming) switch
    {
        (false, false) => MethodType.Unary,
        (false, true) => MethodType.ServerStreaming,
        (true, false) => MethodType.ClientStreaming,
        _ => MethodType.DuplexStreaming,
    };

    private static IEnumerable<ServiceDescriptor> GetServices() =>
        new[] { typeof(PlacementService), typeof(Grpc.Health.V1.Health), typeof(Grpc.Reflection.V1Alpha.ServerReflection) }
            .SelectMany(type => type.Assembly.GetTypes())
            .Select(type => type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null))
            .OfType<ServiceDescriptor>()
            .Where(service => service.File.Package != "vectron.worker.v1") // Only workers offer these services.
            .DistinctBy(service => service.FullName);

    private async Task ShouldFollowTheTableAsync(string call, string caller)
    {
        var roleLetter = caller.Split(' ')[0] is "worker" or "gateway" or "operator" or "peer" ? caller[..1] : "";
        var isAllowed = AllowedRoles[call] is var roles && (roles == "*" || (roleLetter.Length > 0 && roles.Contains(roleLetter, StringComparison.Ordinal)));
        // The Raft listener does not accept tokens. Peers must authenticate with a certificate in the handshake.
        var isPeerCall = call.StartsWith(PeerPrefix, StringComparison.Ordinal);

        var status = await server.CallAsync(caller, call, MethodTypesByPath[call]);

        using var scope = new AssertionScope($"the status for the caller '{caller}'");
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
            status.StatusCode.Should().Be(roleLetter.Length > 0 ? StatusCode.PermissionDenied : StatusCode.Unauthenticated, status.Detail);
        }
    }
}
