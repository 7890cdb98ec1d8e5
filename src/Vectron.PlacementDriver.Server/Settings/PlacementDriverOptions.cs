using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>The validated settings of one node.</summary>
internal sealed record PlacementDriverOptions
{
    /// <summary>The address to listen on for calls from clients.</summary>
    public required HostPort GrpcListen { get; init; }

    /// <summary>The address to listen on for calls from the other nodes.</summary>
    public required HostPort RaftListen { get; init; }

    /// <summary>The address to serve health and metrics on; null for none.</summary>
    public required HostPort? HttpListen { get; init; }

    /// <summary>
    /// True if no HTTP address was configured, so that <see cref="HttpListen"/> is the default address on localhost. If
    /// that address is in use, the node runs without HTTP.
    /// </summary>
    public bool HttpIsOptional { get; init; }

    /// <summary>Further names under which <see cref="HttpListen"/> answers without TLS.</summary>
    public ImmutableArray<string> HttpHosts { get; init; } = [];

    /// <summary>The address that is advertised to clients.</summary>
    public required HostPort GrpcAdvertised { get; init; }

    /// <summary>The address that the other nodes call: this node's entry in <see cref="InitialMembers"/>.</summary>
    public required HostPort RaftAdvertised { get; init; }

    /// <summary>This node's id. It is at least 1 and appears in <see cref="InitialMembers"/>.</summary>
    public required ulong NodeId { get; init; }

    /// <summary>The cluster's id, at least 1.</summary>
    public required ulong ClusterId { get; init; }

    /// <summary>The initial members (one, three or five), including this node, in order of id.</summary>
    public required ImmutableArray<Member> InitialMembers { get; init; }

    /// <summary>The value of <c>-data-dir</c>; see also <see cref="NodeDirectory"/>.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Whether the node may start on a volume whose file locks do not work.</summary>
    public bool AllowsUnlockedDirectory { get; init; }

    /// <summary>
    /// This node's certificate and the CAs that it trusts; null for plain text, which turns access control off.
    /// </summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>File with the accepted bearer tokens; null for none. Requires <see cref="Tls"/>.</summary>
    public string? AuthTokensFile { get; init; }

    /// <summary>The highest feature level that this node supports.</summary>
    public int MaxFeatureLevel { get; init; } = FeatureLevels.Newest;

    /// <summary>The least severe level that is logged.</summary>
    public LogThreshold LogThreshold { get; init; } = LogThreshold.Info;

    /// <summary>The format of log output.</summary>
    public LogFormat LogFormat { get; init; }

    /// <summary>The collector that metrics and traces are sent to; null for none.</summary>
    public Uri? OtlpEndpoint { get; init; }

    /// <summary>The percentage of calls to trace (0 to 100) if the caller made no sampling decision.</summary>
    public int TracePercent { get; init; } = 1;

    /// <summary>
    /// The shortest election timeout. A node starts an election if it gets no heartbeat from a leader within its
    /// election timeout.
    /// </summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest election timeout.</summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(1_000);

    /// <summary>Time between two leader heartbeats; at most half of <see cref="ElectionTimeoutMin"/>.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Log entries between two snapshots.</summary>
    public int SnapshotInterval { get; init; } = 20_000;

    /// <summary>Maximum number of waiting proposals.</summary>
    public int MaxQueue { get; init; } = 10_000;

    /// <summary>Maximum number of connections, for all listeners together.</summary>
    public int MaxConnections { get; init; } = 20_000;

    /// <summary>Maximum number of HTTP/2 streams per connection.</summary>
    public int MaxStreams { get; init; } = 250;

    /// <summary>
    /// Calls per second allowed for each worker identity. The same limit applies to anonymous callers, per IP address.
    /// </summary>
    public int WorkerRateLimit { get; init; } = 100;

    /// <summary>Calls per second allowed for each gateway identity and each operator identity.</summary>
    public int GatewayRateLimit { get; init; } = 50_000;

    /// <summary>How long a graceful stop may take.</summary>
    public TimeSpan ShutdownTimeout { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>How long a node without a leader answers requests for routes from its own state; zero for not at all.</summary>
    public TimeSpan StaleRoutes { get; init; }

    /// <summary>
    /// While a collection is younger than this, a request for its routes may wait for the workers. Zero turns that off.
    /// </summary>
    public TimeSpan FirstRoutesWait { get; init; } = TimeSpan.FromSeconds(7);

    /// <summary>The directory for scheduled backups; null for none.</summary>
    public string? BackupDirectory { get; init; }

    /// <summary>Time between two scheduled backups.</summary>
    public TimeSpan BackupInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How many scheduled backups this node keeps.</summary>
    public int BackupKeep { get; init; } = 24;

    /// <summary>The cluster settings that a new cluster is seeded with. An existing cluster ignores them.</summary>
    public ClusterSettings Seed { get; init; } = ClusterSettings.OfNewCluster;

    /// <summary>The id of a new cluster's first shard; null to let the cluster choose and skip ids.</summary>
    public ulong? FirstShardId { get; init; }

    /// <summary>The values of <see cref="Seed"/> that the operator gave. The others are defaults.</summary>
    internal ImmutableArray<FirstValue> GivenFirstValues { get; init; } = [];

    /// <summary>The settings that are valid, but probably not meant.</summary>
    public ImmutableArray<NodeRisk> DoubtfulSettings { get; init; } = [];

    /// <summary>The directory that only this node uses.</summary>
    public string NodeDirectory =>
        Path.Combine(DataDirectory, string.Create(CultureInfo.InvariantCulture, $"node-{NodeId}"));
}
