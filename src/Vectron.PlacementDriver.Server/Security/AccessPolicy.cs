using System.Collections.Frozen;
using Grpc.AspNetCore.Server;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The access rules for every listener. With TLS on, any method or path that is not listed here is denied.
/// </summary>
internal static class AccessPolicy
{
    /// <summary>The roles that may record the results of a scrub.</summary>
    public const Role Scrubbers = Role.Scrubber | Role.Operator;

    /// <summary>The roles that may read the status, the settings and the nodes.</summary>
    public const Role Viewers = Role.Viewer | Role.Backup | Scrubbers | TenantAdmins;

    private const Role TenantAdmins = Role.TenantAdmin | Role.Operator;
    private const Role ClientRoles = Role.Worker | Role.Gateway | Viewers;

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
                ("CreateCollection", new(Role.Gateway | TenantAdmins, IsAudited: true)),
                ("ListCollections", new(ClientRoles)),
                ("DeleteCollection", new(Role.Gateway | TenantAdmins, IsAudited: true)),
                ("GetCollectionStatus", new(ClientRoles)),
                ("GetLeader", new(ClientRoles)),
                ("RegisterReranker", new(Role.Worker)),
                ("RerankerHeartbeat", new(Role.Worker)),
                ("ListRerankers", new(ClientRoles)),
                ("GetReranker", new(ClientRoles)),
                ("ListWorkersForCollection", new(ClientRoles)),
                ("DrainWorker", new(Role.Operator, IsAudited: true) { AllowsSelfService = true }),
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
        // The service leaves out the settings and the nodes for those who may not read them.
        CreateServiceRules("vectron.placementdriver.admin.v1.WatchService", [("Watch", new(ClientRoles))]),
        CreateServiceRules("vectron.placementdriver.admin.v1.ImportService", [("ImportCluster", new(Role.Operator, IsAudited: true))]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.BackupService",
            [
                ("TakeBackup", new(Role.Backup | Role.Operator, IsAudited: true)),
                ("BeginRestore", new(Role.Operator, IsAudited: true)),
                ("AddRestorePart", new(Role.Operator)),
                ("FinishRestore", new(Role.Operator, IsAudited: true)),
                ("AbandonRestore", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.ClusterService",
            [
                ("GetClusterStatus", new(Viewers)),
                ("GetSettings", new(Viewers)),
                ("UpdateSettings", new(Role.Operator, IsAudited: true)),
                ("GetSettingsHistory", new(Viewers)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.WorkerService",
            [
                ("UndrainWorker", new(Role.Operator, IsAudited: true)),
                ("SetMaintenance", new(Role.Operator, IsAudited: true) { AllowsSelfService = true }),
                ("DeclareDiskLost", new(Role.Operator, IsAudited: true)),
                ("DeclareDiskSound", new(Role.Operator, IsAudited: true)),
                ("DecommissionWorkers", new(Role.Operator, IsAudited: true)),
                ("DescribeWorkers", new(Viewers) { AllowsSelfService = true }),
                ("DescribeCopies", new(Viewers) { AllowsSelfService = true }),
                ("MarkCopies", new(Scrubbers, IsAudited: true)),
                ("RecordScrub", new(Scrubbers, IsAudited: true)),
                ("ConfirmCopies", new(Role.Operator, IsAudited: true)),
                ("RepairCopies", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.PoolService",
            [("ListPools", new(Viewers)), ("SetWorkerPool", new(Role.Operator, IsAudited: true))]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.CollectionService",
            [
                ("GetPlacement", new(Viewers)),
                ("SetPlacement", new(TenantAdmins, IsAudited: true)),
                ("CreateCustomCollection", new(TenantAdmins, IsAudited: true)),
                ("SetDeleteProtection", new(TenantAdmins, IsAudited: true)),
                ("SplitCollection", new(Role.Operator, IsAudited: true)),
                ("CancelSplit", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.OperationsService",
            [
                ("ExplainShard", new(Viewers)),
                ("PlanMoves", new(Viewers)),
                ("ApplyPlan", new(Role.Operator, IsAudited: true)),
                ("MoveReplica", new(Role.Operator, IsAudited: true)),
                ("CancelMove", new(Role.Operator, IsAudited: true)),
                ("CanStop", new(Viewers) { AllowsSelfService = true }),
                ("GetProgress", new(Viewers) { AllowsSelfService = true }),
                ("GetHistory", new(Viewers)),
                ("PauseScheduling", new(Role.Operator, IsAudited: true)),
                ("ResumeScheduling", new(Role.Operator, IsAudited: true)),
                ("GetScheduling", new(Viewers)),
                ("DeclareRestore", new(Role.Operator, IsAudited: true)),
                ("LeaveFreeze", new(Role.Operator, IsAudited: true)),
            ]),
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.AccessService",
            [
                ("DescribeCaller", new(ClientRoles)),
                ("ListCallers", new(Role.Operator)),
                ("RevokeName", new(Role.Operator, IsAudited: true)),
                ("AdmitName", new(Role.Operator, IsAudited: true)),
                ("ListRevocations", new(Viewers)),
            ]),
        // The service limits a tenant-admin to the changes of collections.
        CreateServiceRules(
            "vectron.placementdriver.admin.v1.DryRunService",
            [("DryRun", new(TenantAdmins) { AllowsSelfService = true })]),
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
                ("StandForElection", new(Role.Peer)),
                ("ReadIndex", new(Role.Peer)),
                ("Propose", new(Role.Peer)),
                ("ChangeMembers", new(Role.Peer)),
                ("Describe", new(Role.Peer)),
                ("CompareState", new(Role.Peer)),
                ("AskCallers", new(Role.Peer)),
                ("AskTerm", new(Role.Peer)),
            ]),
    }.SelectMany(rules => rules).ToFrozenDictionary(StringComparer.Ordinal);

    // The rules for the HTTP listener (-http-addr).
    private static readonly FrozenDictionary<string, AccessRule> RulesByPath = new Dictionary<string, AccessRule>
    {
        ["/healthz"] = new(Role.Anyone),
        ["/readyz"] = new(Role.Anyone),
        ["/metrics"] = new(ClientRoles),
        // The whole state is as good as a backup.
        ["/debug/state"] = new(Role.Operator),
        ["/"] = new(Role.Anyone),
        ["/ui/{**file}"] = new(Viewers),
        ["/ui/api/feed"] = new(Viewers),
        ["/ui/api/shards/{id}"] = new(Viewers),
        ["/ui/api/progress"] = new(Viewers),
        ["/ui/api/activity"] = new(Viewers),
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
