using System.Collections.Frozen;
using Grpc.AspNetCore.Server;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The access rules for every listener. With TLS on, any method or path that is not listed here is denied.
/// </summary>
internal static class AccessPolicy
{
    private const Role ClientRoles = Role.Worker | Role.Gateway | Role.Operator;

    private static readonly FrozenDictionary<string, AccessRule> RulesByMethod = new[]
    {
        CreateServiceRules(
            "vectron.placementdriver.v1.PlacementService",
            [
                ("GetWorker", new(ClientRoles)),
                ("RegisterWorker", new(Role.Worker)),
                ("Heartbeat", new(Role.Worker)),
                ("ListWorkers", new(ClientRoles)),
                ("Rebalance", new(Role.Operator, IsAudited: true)),
                ("CreateCollection", new(Role.Gateway | Role.Operator, IsAudited: true)),
                ("ListCollections", new(ClientRoles)),
                ("DeleteCollection", new(Role.Gateway | Role.Operator, IsAudited: true)),
                ("GetCollectionStatus", new(ClientRoles)),
                ("GetLeader", new(ClientRoles)),
                ("RegisterReranker", new(Role.Worker)),
                ("RerankerHeartbeat", new(Role.Worker)),
                ("ListRerankers", new(ClientRoles)),
                ("GetReranker", new(ClientRoles)),
                ("ListWorkersForCollection", new(ClientRoles)),
                ("DrainWorker", new(Role.Operator, IsAudited: true)),
                ("RemoveWorker", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.MemberService",
            [
                ("ReadmitMember", new(Role.Operator, IsAudited: true)),
                ("AddMember", new(Role.Operator, IsAudited: true)),
                ("RemoveMember", new(Role.Operator, IsAudited: true)),
                ("TransferLeadership", new(Role.Operator, IsAudited: true)),
            ]),
        // Watch exposes only data that workers and gateways can also read through other calls.
        CreateServiceRules("vectron.placementdriver.admin.v1.WatchService", [("Watch", new(ClientRoles))]),
        CreateServiceRules("vectron.placementdriver.admin.v1.ImportService", [("ImportCluster", new(Role.Operator, IsAudited: true))]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.BackupService",
            [
                ("TakeBackup", new(Role.Operator, IsAudited: true)),
                ("BeginRestore", new(Role.Operator, IsAudited: true)),
                ("AddRestorePart", new(Role.Operator)),
                ("FinishRestore", new(Role.Operator, IsAudited: true)),
                ("AbandonRestore", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.ClusterService",
            [
                ("GetClusterStatus", new(Role.Operator)),
                ("GetSettings", new(Role.Operator)),
                ("UpdateSettings", new(Role.Operator, IsAudited: true)),
                ("GetSettingsHistory", new(Role.Operator)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.WorkerService",
            [
                ("UndrainWorker", new(Role.Operator, IsAudited: true)),
                ("SetMaintenance", new(Role.Operator, IsAudited: true)),
                ("DeclareDiskLost", new(Role.Operator, IsAudited: true)),
                ("DeclareDiskSound", new(Role.Operator, IsAudited: true)),
                ("DescribeWorkers", new(Role.Operator)),
                ("DescribeCopies", new(Role.Operator)),
                ("MarkCopies", new(Role.Operator, IsAudited: true)),
                ("RecordScrub", new(Role.Operator, IsAudited: true)),
                ("ConfirmCopies", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.CollectionService",
            [
                ("GetPlacement", new(Role.Operator)),
                ("SetPlacement", new(Role.Operator, IsAudited: true)),
                ("CreateCustomCollection", new(Role.Operator, IsAudited: true)),
                ("SetDeleteProtection", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.OperationsService",
            [
                ("ExplainShard", new(Role.Operator)),
                ("PlanMoves", new(Role.Operator)),
                ("ApplyPlan", new(Role.Operator, IsAudited: true)),
                ("MoveReplica", new(Role.Operator, IsAudited: true)),
                ("CancelMove", new(Role.Operator, IsAudited: true)),
                ("CanStop", new(Role.Operator)),
                ("GetProgress", new(Role.Operator)),
                ("GetHistory", new(Role.Operator)),
                ("PauseScheduling", new(Role.Operator, IsAudited: true)),
                ("ResumeScheduling", new(Role.Operator, IsAudited: true)),
                ("GetScheduling", new(Role.Operator)),
                ("DeclareRestore", new(Role.Operator, IsAudited: true)),
                ("LeaveFreeze", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules("vectron.placementdriver.admin.v1.DryRunService", [("DryRun", new(Role.Operator))]),
        // Health probes are anonymous. They only learn whether the node is serving.
        CreateServiceRules("grpc.health.v1.Health", [("Check", new(Role.Anyone)), ("Watch", new(Role.Anyone))]),
        CreateServiceRules("grpc.reflection.v1.ServerReflection", [("ServerReflectionInfo", new(ClientRoles))]),
        CreateServiceRules("grpc.reflection.v1alpha.ServerReflection", [("ServerReflectionInfo", new(ClientRoles))]),
        CreateServiceRules(
            "vectron.placementdriver.peer.v1.PeerService",
            [
                ("Hello", new(Role.Peer)),
                ("PreVote", new(Role.Peer)),
                ("Vote", new(Role.Peer)),
                ("AppendEntries", new(Role.Peer)),
                ("StreamEntries", new(Role.Peer)),
                ("InstallSnapshot", new(Role.Peer)),
                ("Resign", new(Role.Peer)),
                ("StandForElection", new(Role.Peer)),
                ("Synchronize", new(Role.Peer)),
                ("ReadIndex", new(Role.Peer)),
                ("Propose", new(Role.Peer)),
                ("ChangeMembers", new(Role.Peer)),
                ("Describe", new(Role.Peer)),
                ("CompareState", new(Role.Peer)),
                ("AskTerm", new(Role.Peer)),
            ]),
    }.SelectMany(rules => rules).ToFrozenDictionary(StringComparer.Ordinal);

    // The rules for the HTTP listener (-http-addr).
    private static readonly FrozenDictionary<string, AccessRule> RulesByPath = new Dictionary<string, AccessRule>
    {
        ["/healthz"] = new(Role.Anyone),
        ["/readyz"] = new(Role.Anyone),
        ["/metrics"] = new(ClientRoles),
        ["/debug/state"] = new(Role.Operator),
        ["/"] = new(Role.Anyone),
        ["/ui/{**file}"] = new(Role.Operator),
        ["/ui/api/feed"] = new(Role.Operator),
        ["/ui/api/shards/{id}"] = new(Role.Operator),
        ["/ui/api/progress"] = new(Role.Operator),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>
    /// Finds the rule for a method such as <c>/package.Service/Method</c>. Null means that access is denied.
    /// </summary>
    public static AccessRule? FindMethodRule(string method) => RulesByMethod.GetValueOrDefault(method);

    /// <summary>Finds the rule for an endpoint; null if the endpoint has no rule.</summary>
    public static AccessRule? Of(Endpoint endpoint)
    {
        if (endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is { } call)
        {
            return FindMethodRule(call.Method.FullName);
        }

        if (endpoint is RouteEndpoint { RoutePattern.RawText: { } path })
        {
            return RulesByPath.GetValueOrDefault(path);
        }

        return null;
    }

    private static IEnumerable<KeyValuePair<string, AccessRule>> CreateServiceRules(string serviceName, (string Method, AccessRule Rule)[] methods) =>
        methods.Select(method => KeyValuePair.Create($"/{serviceName}/{method.Method}", method.Rule));
}
