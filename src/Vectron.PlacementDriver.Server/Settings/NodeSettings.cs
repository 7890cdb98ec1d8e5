using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>All settings, in the order in which <c>-help</c> lists them.</summary>
internal static class NodeSettings
{
    /// <summary>The prefix of the environment variables.</summary>
    public const string VariablePrefix = "VECTRON_PD_";

    /// <summary>The section of appsettings.json.</summary>
    public const string Section = "PlacementDriver";

    public static readonly Setting GrpcAddr = new(
        "grpc-addr", "localhost:6001", "Address to listen on for workers and gateways (gRPC).");

    public static readonly Setting RaftAddr = new(
        "raft-addr", "localhost:7001", "Address to listen on for the other placement driver nodes.");

    public static readonly Setting NodeId = new("node-id", "1", "This node's id in the cluster, at least 1.");

    public static readonly Setting ClusterId = new("cluster-id", "1", "The cluster's id. Must be the same on all nodes.");

    public static readonly Setting InitialMembers = new(
        "initial-members", "1:localhost:7001", "The one, three or five nodes of a new cluster, as comma-separated id:host:port entries. The default is this node alone, on the port of -raft-addr.");

    public static readonly Setting DataDir = new(
        "data-dir", "pd-data", "Directory for the log and snapshots; the node uses node-<id> inside it.",
        Kind: SettingKind.Folder);

    public static readonly Setting AllowUnlockedDataDir = new(
        "allow-unlocked-data-dir",
        "false",
        "Start even if file locks do not work in -data-dir. A second process there would lose acknowledged writes.",
        IsSwitch: true);

    public static readonly Setting HttpAddr = new(
        "http-addr", "localhost:8001", "Address for health, metrics and diagnostics (HTTP); 'none' turns HTTP off. If the default address is in use, the node runs without HTTP.");

    public static readonly Setting HttpHosts = new(
        "http-hosts",
        "",
        "Comma-separated host names under which -http-addr answers without TLS, besides IP addresses, names without a "
        + "dot and the advertised hosts.");

    public static readonly Setting AdvertiseGrpcAddr = new(
        "advertise-grpc-addr", "", "Address to advertise to clients (default: -grpc-addr).");

    public static readonly Setting AdvertiseRaftAddr = new(
        "advertise-raft-addr", "", "Address to advertise to other nodes (default: this node's entry in -initial-members).");

    public static readonly Setting Insecure = new(
        "insecure", "false", "Allow plain text on addresses that other machines can reach.", IsSwitch: true);

    public static readonly Setting TlsCert = new(
        "tls-cert",
        "",
        "This node's certificate, PEM. Together with -tls-key and -tls-ca, it enables TLS and access control on "
        + "every listener.",
        Kind: SettingKind.File);

    public static readonly Setting TlsKey = new(
        "tls-key", "", "The certificate's private key, PEM, unencrypted.",
        Kind: SettingKind.File);

    public static readonly Setting TlsCa = new(
        "tls-ca", "", "CA certificates for nodes, workers, gateways and operators, PEM.",
        Kind: SettingKind.File);

    public static readonly Setting AuthTokens = new(
        "auth-tokens", "", "File of accepted bearer tokens, one per line: role, name, SHA-256. Needs TLS.",
        Kind: SettingKind.File);

    public static readonly Setting TokenFile = new(
        "token-file", "", "File with the bearer token that the readmit command presents in place of a certificate.",
        Kind: SettingKind.File);

    public static readonly Setting MaxFeatureLevel = new(
        "max-feature-level",
        FeatureLevels.Newest.ToString(CultureInfo.InvariantCulture),
        "Highest feature level that this node supports; a lower value holds the cluster's level back, so that a downgrade stays possible.");

    public static readonly Setting LogLevel = new("log-level", "info", "Least severe level to log: debug, info, warn or error.");

    public static readonly Setting LogFormat = new(
        "log-format", "auto", "text, json (one object per line), or auto: text on a terminal, json otherwise.");

    public static readonly Setting OtlpEndpoint = new(
        "otlp-endpoint", "", "URL of an OpenTelemetry collector (OTLP over gRPC) to send metrics and traces to; nothing is sent without it.");

    public static readonly Setting TracePercent = new(
        "trace-percent", "1", "Percentage of calls to trace, if the caller has not made a sampling decision.");

    public static readonly Setting ElectionTimeoutMin = new(
        "election-timeout-min", "500ms", "Shortest time without a leader heartbeat before a node starts an election.",
        Kind: SettingKind.Milliseconds);

    public static readonly Setting ElectionTimeoutMax = new(
        "election-timeout-max",
        "1s",
        "Longest election timeout; each node picks a random timeout between the minimum and this value.",
        Kind: SettingKind.Milliseconds);

    public static readonly Setting HeartbeatInterval = new(
        "heartbeat-interval", "100ms", "Time between two leader heartbeats.",
        Kind: SettingKind.Milliseconds);

    public static readonly Setting SnapshotInterval = new(
        "snapshot-interval", "20000", "Number of log entries between two snapshots.");

    public static readonly Setting MaxQueue = new(
        "max-queue", "10000", "Maximum number of waiting writes; more are refused as RESOURCE_EXHAUSTED.");

    public static readonly Setting MaxConnections = new(
        "max-connections", "20000", "Maximum number of connections to all listeners together; more are closed at once.");

    public static readonly Setting MaxStreams = new(
        "max-streams", "250", "Maximum number of concurrent calls on one connection; clients queue further calls.");

    public static readonly Setting WorkerRateLimit = new(
        "worker-rate-limit",
        "100",
        "Maximum calls per second from each worker. Anonymous callers have the same limit per address, "
        + "except for health checks. Applies only with TLS.");

    public static readonly Setting GatewayRateLimit = new(
        "gateway-rate-limit", "50000", "Maximum calls per second from each gateway or operator. Applies only with TLS.");

    public static readonly Setting ShutdownTimeout = new(
        "shutdown-timeout", "8s", "Time to finish calls and transfer leadership when asked to stop.",
        Kind: SettingKind.Time);

    public static readonly Setting StaleRoutes = new(
        "stale-routes",
        "0s",
        "How long a node without a leader answers gateways' requests for routes from its own state; 0s turns this "
        + "off.",
        Kind: SettingKind.Time);

    public static readonly Setting FirstRoutesWait = new(
        "first-routes-wait",
        "7s",
        "How long after a collection's creation requests for its routes may wait for the workers; 0s turns this off.",
        Kind: SettingKind.Time);

    public static readonly Setting BackupDir = new(
        "backup-dir", "", "Directory for scheduled backups of the driver's state; none are taken without it.",
        Kind: SettingKind.Folder);

    public static readonly Setting BackupInterval = new(
        "backup-interval", "1h", "Time between two scheduled backups.",
        Kind: SettingKind.Time);

    public static readonly Setting BackupKeep = new("backup-keep", "24", "Number of scheduled backups that this node keeps.");

    public static readonly Setting ShardsPerCollection = new(
        "shards-per-collection",
        "1",
        "Number of shards in a new collection; with more than one, gateways need SEARCH_FANOUT_ENABLED=true. Applies "
        + "only to a new cluster.")
    {
        GoVariableName = "VECTRON_DEFAULT_SHARDS",
    };

    public static readonly Setting ReplicationFactor = new(
        "replication-factor", "3", "Number of replicas of each new shard; must be odd. Applies only to a new cluster.")
    {
        GoVariableName = "VECTRON_REPLICATION_FACTOR",
    };

    public static readonly Setting UnhealthyAfter = new(
        "unhealthy-after",
        "30s",
        "Time without a heartbeat after which a worker is unhealthy. Applies only to a new cluster.",
        Kind: SettingKind.Milliseconds);

    public static readonly Setting DownAfter = new(
        "down-after",
        "10m",
        "Time without a heartbeat after which a worker's replicas are replaced. Applies only to a new cluster.",
        Kind: SettingKind.Milliseconds);

    public static readonly Setting ForgottenAfter = new(
        "forgotten-after",
        "24h",
        "Time without a heartbeat after which a worker without replicas is no longer listed. Applies only to a "
        + "new cluster.",
        Kind: SettingKind.Milliseconds);

    public static readonly Setting RouteGrace = new(
        "route-grace",
        "32s",
        "Time for which a replica is out of the routes before a move removes it. Applies only to a new cluster.",
        Kind: SettingKind.Milliseconds);

    public static readonly Setting FirstShardId = new(
        "first-shard-id",
        "auto",
        "Id of a new cluster's first shard, for tests and examples. No ids are then skipped after a restart. Two "
        + "clusters with the same ids must never share a worker's disk.");

    public static readonly Setting MaxWorkers = new("max-workers", "30000", "Maximum number of workers. Applies only to a new cluster.");

    public static readonly Setting MaxCollections = new(
        "max-collections", "20000", "Maximum number of collections. Applies only to a new cluster.");

    public static readonly Setting MaxShards = new(
        "max-shards", "1000000", "Maximum number of shards in all collections together. Applies only to a new cluster.");

    public static readonly ImmutableArray<Setting> All =
    [
        GrpcAddr, RaftAddr, NodeId, ClusterId, InitialMembers, DataDir, AllowUnlockedDataDir,
        HttpAddr, HttpHosts, AdvertiseGrpcAddr, AdvertiseRaftAddr,
        Insecure, TlsCert, TlsKey, TlsCa, AuthTokens, TokenFile, MaxFeatureLevel, LogLevel, LogFormat, OtlpEndpoint, TracePercent, ElectionTimeoutMin, ElectionTimeoutMax, HeartbeatInterval, SnapshotInterval,
        MaxQueue, MaxConnections, MaxStreams, WorkerRateLimit, GatewayRateLimit, ShutdownTimeout, StaleRoutes, FirstRoutesWait, BackupDir, BackupInterval, BackupKeep,
        ShardsPerCollection, ReplicationFactor, UnhealthyAfter, DownAfter, ForgottenAfter, MaxWorkers, MaxCollections, MaxShards,
        RouteGrace, FirstShardId,
    ];

    private static readonly ImmutableDictionary<string, Setting> ByFlag =
        All.ToImmutableDictionary(setting => setting.Flag, StringComparer.Ordinal);

    /// <summary>Finds a setting by its flag name (without leading dashes); null if there is none.</summary>
    public static Setting? Find(string flag) => ByFlag.GetValueOrDefault(flag);
}
