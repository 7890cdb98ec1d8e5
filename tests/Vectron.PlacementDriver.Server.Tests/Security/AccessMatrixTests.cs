using System.Net;
using System.Reflection;
using FluentAssertions.Execution;
using Google.Protobuf.Reflection;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;
using ServiceDescriptor = Google.Protobuf.Reflection.ServiceDescriptor;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>
/// Calls every method of every service, and every HTTP path, with each kind of caller identity. The tables
/// deliberately duplicate the access policy, as an independent check.
/// </summary>
public sealed class AccessMatrixTests(SecureServer server) : IClassFixture<SecureServer>
{
    private const string PlacementPrefix = "/vectron.placementdriver.v1.PlacementService/";
    private const string PeerPrefix = "/vectron.placementdriver.peer.v1.PeerService/";
    private const string AdminPrefix = "/vectron.placementdriver.admin.v1.";

    // w: worker, g: gateway, v: viewer, s: scrubber, b: backup, t: tenant-admin, o: operator, p: peer,
    // *: anyone, even without credentials. The requests are empty: SelfServiceTests has a worker's own.
    private static readonly Dictionary<string, string> AllowedRoles = new(StringComparer.Ordinal)
    {
        [PlacementPrefix + "GetWorker"] = "wgvsbto",
        [PlacementPrefix + "RegisterWorker"] = "w",
        [PlacementPrefix + "Heartbeat"] = "w",
        [PlacementPrefix + "ListWorkers"] = "wgvsbto",
        [PlacementPrefix + "Rebalance"] = "o",
        [PlacementPrefix + "CreateCollection"] = "gto",
        [PlacementPrefix + "ListCollections"] = "wgvsbto",
        [PlacementPrefix + "DeleteCollection"] = "gto",
        [PlacementPrefix + "GetCollectionStatus"] = "wgvsbto",
        [PlacementPrefix + "GetLeader"] = "wgvsbto",
        [PlacementPrefix + "RegisterReranker"] = "w",
        [PlacementPrefix + "RerankerHeartbeat"] = "w",
        [PlacementPrefix + "ListRerankers"] = "wgvsbto",
        [PlacementPrefix + "GetReranker"] = "wgvsbto",
        [PlacementPrefix + "ListWorkersForCollection"] = "wgvsbto",
        [PlacementPrefix + "DrainWorker"] = "o",
        [PlacementPrefix + "RemoveWorker"] = "o",
        [AdminPrefix + "MemberService/ReadmitMember"] = "o",
        [AdminPrefix + "MemberService/AddMember"] = "o",
        [AdminPrefix + "MemberService/RemoveMember"] = "o",
        [AdminPrefix + "MemberService/TransferLeadership"] = "o",
        [AdminPrefix + "WatchService/Watch"] = "wgvsbto",
        [AdminPrefix + "BackupService/TakeBackup"] = "bo",
        [AdminPrefix + "BackupService/BeginRestore"] = "o",
        [AdminPrefix + "ImportService/ImportCluster"] = "o",
        [AdminPrefix + "BackupService/AddRestorePart"] = "o",
        [AdminPrefix + "BackupService/FinishRestore"] = "o",
        [AdminPrefix + "BackupService/AbandonRestore"] = "o",
        [AdminPrefix + "ClusterService/GetClusterStatus"] = "vsbto",
        [AdminPrefix + "ClusterService/GetSettings"] = "vsbto",
        [AdminPrefix + "ClusterService/UpdateSettings"] = "o",
        [AdminPrefix + "ClusterService/GetSettingsHistory"] = "vsbto",
        [AdminPrefix + "WorkerService/UndrainWorker"] = "o",
        [AdminPrefix + "WorkerService/SetMaintenance"] = "o",
        [AdminPrefix + "WorkerService/DeclareDiskLost"] = "o",
        [AdminPrefix + "WorkerService/DeclareDiskSound"] = "o",
        [AdminPrefix + "WorkerService/DecommissionWorkers"] = "o",
        [AdminPrefix + "PoolService/ListPools"] = "vsbto",
        [AdminPrefix + "PoolService/SetWorkerPool"] = "o",
        [AdminPrefix + "WorkerService/DescribeWorkers"] = "vsbto",
        [AdminPrefix + "WorkerService/DescribeCopies"] = "vsbto",
        [AdminPrefix + "WorkerService/MarkCopies"] = "so",
        [AdminPrefix + "WorkerService/RecordScrub"] = "so",
        [AdminPrefix + "WorkerService/ConfirmCopies"] = "o",
        [AdminPrefix + "WorkerService/RepairCopies"] = "o",
        [AdminPrefix + "CollectionService/CreateCustomCollection"] = "to",
        [AdminPrefix + "CollectionService/SetDeleteProtection"] = "to",
        [AdminPrefix + "CollectionService/SplitCollection"] = "o",
        [AdminPrefix + "CollectionService/CancelSplit"] = "o",
        [AdminPrefix + "OperationsService/MoveReplica"] = "o",
        [AdminPrefix + "OperationsService/CancelMove"] = "o",
        [AdminPrefix + "OperationsService/ExplainShard"] = "vsbto",
        [AdminPrefix + "OperationsService/PlanMoves"] = "vsbto",
        [AdminPrefix + "OperationsService/ApplyPlan"] = "o",
        [AdminPrefix + "OperationsService/CanStop"] = "vsbto",
        [AdminPrefix + "OperationsService/GetProgress"] = "vsbto",
        [AdminPrefix + "OperationsService/GetHistory"] = "vsbto",
        [AdminPrefix + "OperationsService/PauseScheduling"] = "o",
        [AdminPrefix + "OperationsService/ResumeScheduling"] = "o",
        [AdminPrefix + "OperationsService/GetScheduling"] = "vsbto",
        [AdminPrefix + "OperationsService/DeclareRestore"] = "o",
        [AdminPrefix + "OperationsService/LeaveFreeze"] = "o",
        [AdminPrefix + "DryRunService/DryRun"] = "to",
        [AdminPrefix + "CollectionService/GetPlacement"] = "vsbto",
        [AdminPrefix + "CollectionService/SetPlacement"] = "to",
        [AdminPrefix + "AccessService/DescribeCaller"] = "wgvsbto",
        [AdminPrefix + "AccessService/ListCallers"] = "o",
        [AdminPrefix + "AccessService/RevokeName"] = "o",
        [AdminPrefix + "AccessService/AdmitName"] = "o",
        [AdminPrefix + "AccessService/ListRevocations"] = "vsbto",
        [PeerPrefix + "Hello"] = "p",
        [PeerPrefix + "PreVote"] = "p",
        [PeerPrefix + "Vote"] = "p",
        [PeerPrefix + "AppendEntries"] = "p",
        [PeerPrefix + "StreamEntries"] = "p",
        [PeerPrefix + "InstallSnapshot"] = "p",
        [PeerPrefix + "StandForElection"] = "p",
        [PeerPrefix + "ReadIndex"] = "p",
        [PeerPrefix + "Propose"] = "p",
        [PeerPrefix + "Describe"] = "p",
        [PeerPrefix + "CompareState"] = "p",
        [PeerPrefix + "ChangeMembers"] = "p",
        [PeerPrefix + "AskCallers"] = "p",
        [PeerPrefix + "AskTerm"] = "p",
        ["/grpc.health.v1.Health/Check"] = "*",
        ["/grpc.health.v1.Health/Watch"] = "*",
        ["/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"] = "wgvsbto",
        ["/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"] = "wgvsbto",
    };

    private static readonly Dictionary<string, string> AllowedRolesByPath = new(StringComparer.Ordinal)
    {
        ["/"] = "*",
        ["/healthz"] = "*",
        ["/readyz"] = "*",
        ["/metrics"] = "wgvsbto",
        ["/debug/state"] = "o",
        ["/ui/{**file}"] = "vsbto",
        ["/ui/api/feed"] = "vsbto",
        ["/ui/api/shards/{id}"] = "vsbto",
        ["/ui/api/progress"] = "vsbto",
        ["/ui/api/activity"] = "vsbto",
    };

    private static readonly Dictionary<string, MethodType> MethodTypesByPath = GetServices().SelectMany(service => service.Methods)
        .ToDictionary(method => $"/{method.Service.FullName}/{method.Name}", GetMethodType);

    public static TheoryData<string> Calls => [.. MethodTypesByPath.Keys.Where(call => !IsSlow(call))];

    public static TheoryData<string> Paths => [.. AllowedRolesByPath.Keys];

    public static TheoryData<string> SlowCalls => [.. MethodTypesByPath.Keys.Where(IsSlow)];

    [Fact]
    public void Policy_CoversEveryCall()
    {
        MethodTypesByPath.Keys.Where(call => AccessPolicy.FindMethodRule(call) is null).Should().BeEmpty(
            "with TLS, a call without a rule is refused for all callers: add it to AccessPolicy and to this table");
        MethodTypesByPath.Keys.Should().BeEquivalentTo(AllowedRoles.Keys, "the table in this test must list every call");
    }

    [Fact]
    public void Tables_ListEveryHttpPathAndEveryRole()
    {
        // The gRPC library adds endpoints that answer unknown services and methods.
        var paths = server.Server.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is null)
            .Select(endpoint => endpoint.RoutePattern.RawText!)
            .Where(path => !path.Contains("{unimplementedMethod", StringComparison.Ordinal));

        paths.Should().BeEquivalentTo(AllowedRolesByPath.Keys, "the table in this test must list every path");
        Enum.GetValues<Role>().Except([Role.None, Role.Anyone]).Select(Identity.FormatRoles)
            .Should().BeEquivalentTo(SecureServer.Roles);
    }

    [Theory]
    [MemberData(nameof(Paths))]
    [Trait("Category", "Long")]
    public async Task Path_ByEachCaller_IsAllowedOnlyForTheListedRoles(string path)
    {
        var url = new Uri(server.Server.Http, path.Replace("{id}", "1", StringComparison.Ordinal).Split('{')[0]);
        foreach (var caller in SecureServer.AllCallers)
        {
            using var client = server.CreateHttpClient(caller);

            using var response = await client.GetAsync(url, HttpCompletionOption.ResponseHeadersRead);

            var refusal = HasRole(caller) ? HttpStatusCode.Forbidden : HttpStatusCode.Unauthorized;
            if (IsAllowed(AllowedRolesByPath[path], caller))
            {
                ((int)response.StatusCode).Should().BeOneOf([200, 301, 302, 404, 503], caller);
            }
            else
            {
                response.StatusCode.Should().Be(refusal, caller);
            }
        }
    }

    [Theory]
    [InlineData("tenant-admin", "large", true)]
    [InlineData("tenant-admin", "default", false)]
    [InlineData("operator", "large", false)]
    public async Task ChoiceOfAPool_NeedsAnOperator(string caller, string pool, bool isDenied)
    {
        var client = new Admin.CollectionService.CollectionServiceClient(server.GetChannel(caller, server.Server.Grpc));
        var rules = new Admin.PlacementRules { ReplicationFactor = 3, Pool = pool };

        Exception?[] failures =
        [
            await Record.ExceptionAsync(() => client
                .CreateCustomCollectionAsync(new() { Name = "pooled", Dimension = 4, Rules = rules }).ResponseAsync),
            await Record.ExceptionAsync(() => client
                .SetPlacementAsync(new() { Collection = "pooled", Rules = rules }).ResponseAsync),
        ];

        failures.Select(failure => failure is RpcException { StatusCode: StatusCode.PermissionDenied })
            .Should().Equal(isDenied, isDenied);
    }

    [Fact]
    public async Task DryRun_ByATenantAdmin_IsAllowedOnlyForTheCallsThatItMayMake()
    {
        var client = new Admin.DryRunService.DryRunServiceClient(server.GetChannel("tenant-admin", server.Server.Grpc));
        foreach (var field in Admin.DryRunRequest.Descriptor.Oneofs.Single().Fields)
        {
            var request = new Admin.DryRunRequest();
            field.Accessor.SetValue(request, field.MessageType.Parser.ParseFrom([]));
            var roles = AllowedRoles.Single(call => call.Key.Split('/')[^1] == field.PropertyName).Value;

            var failure = await Record.ExceptionAsync(() => client.DryRunAsync(request).ResponseAsync);

            var isDenied = failure is RpcException { StatusCode: StatusCode.PermissionDenied };
            isDenied.Should().Be(!IsAllowed(roles, "tenant-admin"), field.Name);
        }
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
            var isAllowed = IsAllowed(roles, caller);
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

    private static bool HasRole(string caller) => SecureServer.Roles.Contains(caller.Split(' ')[0]);

    private static bool IsAllowed(string roles, string caller) =>
        roles == "*" || (HasRole(caller) && roles.Contains(caller[0], StringComparison.Ordinal));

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
        var isAllowed = IsAllowed(AllowedRoles[call], caller);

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
            var refusal = HasRole(caller) ? StatusCode.PermissionDenied : StatusCode.Unauthenticated;
            status.StatusCode.Should().Be(refusal, status.Detail);
        }
    }
}
